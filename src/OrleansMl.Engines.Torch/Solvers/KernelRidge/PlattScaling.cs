using TorchSharp;

namespace OrleansMl.Engines.Torch.Solvers.KernelRidge;

/// <summary>Turns least-squares class scores into calibrated logits.</summary>
/// <remarks>
/// A kernel model regresses on one-hot targets, so its scores rank the classes but are not probabilities. Platt scaling fits a softmax
/// regression on them, with one slope for all classes and a bias for each. The scores are leave-one-out, because those of training rows would
/// make it overconfident. The few parameters are fitted by Newton's method with step halving.
/// </remarks>
internal static class PlattScaling
{
    private const int MaxSteps = 30;
    private const int MaxHalvings = 20;

    /// <summary>Keeps the slope finite on separable classes, and the bias finite for a class without rows.</summary>
    private const double Penalty = 0.01;

    /// <summary>A step that lowers the summed loss by less than this ends the fit.</summary>
    private const double MinGain = 1e-3;

    /// <summary>Returns the slope, which is never negative, followed by the biases.</summary>
    /// <param name="scores">Rows × classes, of rows that the scores were not fitted to.</param>
    /// <param name="labels">Rows × classes: each row's weight, spread over its true classes.</param>
    /// <param name="addNote">Receives a note if the fit does not converge.</param>
    public static double[] Fit(torch.Tensor scores, torch.Tensor labels, Action<string> addNote)
    {
        using var scope = torch.NewDisposeScope();
        var classes = scores.shape[1];
        var weights = labels.sum(1, keepdim: true);
        var current = torch.zeros(classes + 1, dtype: scores.dtype);
        var loss = Loss(current);

        for (var step = 0; step < MaxSteps; step++)
        {
            var direction = NewtonDirection(current);
            var before = loss;
            for (var halvings = 0; halvings < MaxHalvings; halvings++)
            {
                var next = current - (direction / (double)(1 << halvings));
                next.narrow(0, 0, 1).clamp_min_(0);
                if (Loss(next) is var lower && lower < loss)
                {
                    current = next;
                    loss = lower;
                    break;
                }
            }
            if (before - loss < MinGain)
                return [.. current.data<double>()];
        }

        addNote(
            $"The kernel model's calibration did not converge within its limit of {MaxSteps} steps, so its probabilities may be inaccurate."
        );
        return [.. current.data<double>()];

        torch.Tensor Logits(torch.Tensor at) => (scores * at[0]) + at.narrow(0, 1, classes);

        double Loss(torch.Tensor at)
        {
            using var inner = torch.NewDisposeScope();
            return (
                (at.square().sum() * (Penalty / 2)) - (labels * Logits(at).log_softmax(1)).sum()
            ).item<double>();
        }

        torch.Tensor NewtonDirection(torch.Tensor at)
        {
            using var inner = torch.NewDisposeScope();
            var probabilities = Logits(at).softmax(1);
            var expected = probabilities * weights;
            var errors = expected - labels;
            var gradient = torch.cat([(errors * scores).sum().unsqueeze(0), errors.sum(dim: 0)]);

            var deviations = scores - (probabilities * scores).sum(1, keepdim: true);
            var mixed = (expected * deviations).sum(dim: 0);
            var ofSlope = (expected * deviations.square()).sum().unsqueeze(0);
            var ofBiases = expected.sum(dim: 0).diag() - expected.t().mm(probabilities);
            var hessian = torch.cat([
                torch.cat([ofSlope, mixed]).unsqueeze(0),
                torch.cat([mixed.unsqueeze(1), ofBiases], 1),
            ]);
            hessian.diagonal().add_(Penalty);
            return torch.linalg.solve(hessian, gradient + (at * Penalty)).MoveToOuterDisposeScope();
        }
    }
}
