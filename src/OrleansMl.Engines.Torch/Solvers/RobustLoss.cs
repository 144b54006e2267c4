using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// The Huber, absolute or quantile loss of a scaled target. The kink of the last two is smoothed over a fraction of the typical error, so
/// Newton's method needs an earlier model's scores.
/// </summary>
internal sealed class RobustLoss : RowLoss
{
    /// <summary>The width of the smoothing, relative to the median error.</summary>
    private const double Smoothing = 0.1;
    private const double MinWidth = 1e-6;

    /// <summary>Keeps a step finite if every row lies on a straight part of its loss.</summary>
    private const double MinCurvature = 1e-4;

    private readonly HeadPlan _head;
    private readonly TargetColumn.Number _target;
    private readonly double _width;

    public RobustLoss(HeadPlan head, TargetColumn.Number target)
    {
        _head = head;
        _target = target;
        double[] errors =
        [
            .. target.Offsets!.Select((score, row) => Math.Abs(ErrorOf(row, score))),
        ];
        _width = Math.Max(MinWidth, Smoothing * OrderStatistics.Quantile(errors, 0.5));
    }

    public override int Outputs => 1;

    public override double LossAndGradient(int row, Span<double> scores, Span<double> state)
    {
        var error = ErrorOf(row, scores[0]);
        if (_head.Loss is LossKind.Huber)
        {
            scores[0] = Math.Clamp(error, -_head.HuberDelta, _head.HuberDelta);
            state[0] = Math.Abs(error) <= _head.HuberDelta ? 1 : MinCurvature;
            return scores[0] * (error - (scores[0] / 2));
        }

        var level = _head.Share ?? 0.5;
        var above = Logits.Sigmoid(error / _width);
        scores[0] = above - level;
        state[0] = Math.Max(MinCurvature, above * (1 - above) / _width);
        return (_width * Logits.LogSumExp([0, error / _width])) - (level * error);
    }

    public override void HessianVectorProduct(
        int row,
        Span<double> change,
        ReadOnlySpan<double> state
    ) => change[0] *= state[0];

    public override void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums) =>
        sums[0] += state[0];

    private double ErrorOf(int row, double score) =>
        score - (((double)_target.Values[row][0] - _head.TargetShift) / _head.TargetScale);
}
