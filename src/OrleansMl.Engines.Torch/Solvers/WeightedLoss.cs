using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Multiplies another loss by each row's sample weight. Not thread-safe.</summary>
internal sealed class WeightedLoss(RowLoss loss, TargetColumn target) : RowLoss
{
    private readonly double[] _curvature = new double[loss.Outputs];

    public override int Outputs => loss.Outputs;

    public override bool IsQuadratic => loss.IsQuadratic;

    public override double LossAndGradient(int row, Span<double> scores, Span<double> state)
    {
        var value = loss.LossAndGradient(row, scores, state);
        Scale(row, scores);
        return value * target.WeightOf(row);
    }

    public override void HessianVectorProduct(
        int row,
        Span<double> change,
        ReadOnlySpan<double> state
    )
    {
        loss.HessianVectorProduct(row, change, state);
        Scale(row, change);
    }

    public override void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums)
    {
        Array.Clear(_curvature);
        loss.AddCurvature(row, state, _curvature);
        Scale(row, _curvature);
        for (var k = 0; k < _curvature.Length; k++)
            sums[k] += _curvature[k];
    }

    private void Scale(int row, Span<double> values)
    {
        var weight = target.WeightOf(row);
        foreach (ref var value in values)
            value *= weight;
    }
}
