using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>
/// The loss of a change to an earlier model's scores. Anchor rows lose the linear term of their loss, which leaves a Bregman divergence: the
/// earlier model was optimal for all old rows, so a sample of them contributes their curvature without the noise of its labels.
/// </summary>
internal sealed class OffsetLoss : RowLoss
{
    private readonly RowLoss _loss;
    private readonly double[] _offsets;
    private readonly int _firstAnchor;
    private readonly double[] _slopes;
    private readonly double[] _losses;

    public OffsetLoss(RowLoss loss, TargetColumn target, int rows)
    {
        _loss = loss;
        _offsets = target.Offsets!;
        _firstAnchor = target.FirstAnchor ?? rows;
        _slopes = _offsets[(_firstAnchor * Outputs)..];
        _losses = new double[rows - _firstAnchor];
        var state = new double[Outputs];
        for (var i = 0; i < _losses.Length; i++)
            _losses[i] = loss.LossAndGradient(
                _firstAnchor + i,
                _slopes.AsSpan(i * Outputs, Outputs),
                state
            );
    }

    public override int Outputs => _loss.Outputs;

    public override bool IsQuadratic => _loss.IsQuadratic;

    public override double LossAndGradient(int row, Span<double> scores, Span<double> state)
    {
        var anchor = row - _firstAnchor;
        var slopes = anchor < 0 ? [] : _slopes.AsSpan(anchor * scores.Length, scores.Length);
        var tangent = anchor < 0 ? 0 : _losses[anchor];
        for (var k = 0; k < slopes.Length; k++)
            tangent += slopes[k] * scores[k];
        for (var k = 0; k < scores.Length; k++)
            scores[k] += _offsets[(row * scores.Length) + k];

        var value = _loss.LossAndGradient(row, scores, state);
        for (var k = 0; k < slopes.Length; k++)
            scores[k] -= slopes[k];
        return value - tangent;
    }

    public override void HessianVectorProduct(
        int row,
        Span<double> change,
        ReadOnlySpan<double> state
    ) => _loss.HessianVectorProduct(row, change, state);

    public override void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums) =>
        _loss.AddCurvature(row, state, sums);
}
