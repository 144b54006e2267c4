using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Half the squared error of a number, in units of the scaled target.</summary>
internal sealed class SquaredLoss(HeadPlan head, TargetColumn.Number target) : RowLoss
{
    public override int Outputs => 1;

    public override bool IsQuadratic => true;

    public override double LossAndGradient(int row, Span<double> scores, Span<double> state)
    {
        var groundTruth = ((double)target.Values[row][0] - head.TargetShift) / head.TargetScale;
        scores[0] -= groundTruth;
        return scores[0] * scores[0] / 2;
    }

    public override void HessianVectorProduct(
        int row,
        Span<double> change,
        ReadOnlySpan<double> state
    ) { }

    public override void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums) =>
        sums[0]++;
}
