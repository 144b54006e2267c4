using OrleansMl.Core.Numerics;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>The binary logistic loss on a single score.</summary>
/// <param name="shares">Returns the weight that a row gives to each of the two classes.</param>
internal sealed class LogisticLoss(Func<int, double[]> shares) : RowLoss
{
    public override int Outputs => 1;

    public override double LossAndGradient(int row, Span<double> scores, Span<double> state)
    {
        var share = shares(row);
        var total = share[0] + share[1];
        var score = scores[0];
        // log(1 + e^s) without overflow.
        var softplus = Math.Max(score, 0) + Math.Log(1 + Math.Exp(-Math.Abs(score)));
        var probability = Logits.Sigmoid(score);
        state[0] = total * probability * (1 - probability);
        scores[0] = (total * probability) - share[1];
        return (total * softplus) - (share[1] * score);
    }

    public override void HessianVectorProduct(
        int row,
        Span<double> change,
        ReadOnlySpan<double> state
    ) => change[0] *= state[0];

    public override void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums) =>
        sums[0] += state[0];
}
