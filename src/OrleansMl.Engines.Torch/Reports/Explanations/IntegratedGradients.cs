using TorchSharp;

namespace OrleansMl.Engines.Torch.Reports.Explanations;

/// <summary>Integrates a score's gradient along the straight path from a baseline to the input (Sundararajan, Taly and Yan, ICML 2017).</summary>
/// <param name="score">Returns one score per row from the input tensors. Rows must not affect each other.</param>
internal sealed class IntegratedGradients(Func<IReadOnlyList<torch.Tensor>, torch.Tensor> score)
{
    /// <summary>Returns an attribution for each element of each input. They belong to the caller's dispose scope.</summary>
    /// <param name="inputs">Float tensors with the rows in the first dimension.</param>
    /// <param name="baselines">For each input, one row or as many as it has.</param>
    /// <param name="steps">The number of points of the Gauss-Legendre rule.</param>
    /// <param name="onStep">Called before each point.</param>
    public IReadOnlyList<torch.Tensor> Compute(
        IReadOnlyList<torch.Tensor> inputs,
        IReadOnlyList<torch.Tensor> baselines,
        int steps,
        Action onStep
    )
    {
        List<torch.Tensor> differences = [.. inputs.Zip(baselines, (input, from) => input - from)];
        var sums = differences.ConvertAll(each => torch.zeros_like(each, torch.ScalarType.Float64));
        foreach (var (position, weight) in GaussLegendre.Points(steps))
        {
            onStep();
            using var scope = torch.NewDisposeScope();
            var gradients = Gradients([
                .. baselines.Zip(differences, (from, difference) => from + (difference * position)),
            ]);
            foreach (var (sum, gradient) in sums.Zip(gradients))
                sum.add_(gradient, weight);
        }
        return [.. sums.Zip(differences, (sum, difference) => sum * difference)];
    }

    /// <summary>Returns the gradient of each row's score with respect to its inputs.</summary>
    public IReadOnlyList<torch.Tensor> Gradients(IReadOnlyList<torch.Tensor> inputs)
    {
        List<torch.Tensor> leaves = [.. inputs.Select(input => input.detach().requires_grad_())];
        if (score(leaves).sum() is { requires_grad: true } total)
            total.backward();
        return leaves.ConvertAll(leaf => leaf.grad ?? torch.zeros_like(leaf));
    }
}
