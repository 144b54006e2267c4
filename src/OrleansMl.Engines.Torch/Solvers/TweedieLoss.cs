using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Half the Poisson or Tweedie deviance with a log link, for a target that is divided by its training mean.</summary>
internal sealed class TweedieLoss(HeadPlan head, TargetColumn.Number target) : RowLoss
{
    private readonly double _power = head.VariancePower!.Value;
    private readonly double _meanRate = Math.Exp(head.TargetShift);

    // Dividing by it keeps the penalty's strength independent of the exposure's unit.
    private readonly double _meanExposure = target.Exposures is { } exposures
        ? Enumerable.Range(0, (int)exposures.Rows).Average(target.ExposureOf)
        : 1;

    public override int Outputs => 1;

    public override double LossAndGradient(int row, Span<double> scores, Span<double> state)
    {
        var value = target.Values[row][0] / (_meanRate * _meanExposure);
        var score = scores[0] + Math.Log(target.ExposureOf(row) / _meanExposure);
        var rising = Math.Exp((2 - _power) * score);
        var falling = value > 0 ? value * Math.Exp((1 - _power) * score) : 0;

        scores[0] = rising - falling;
        state[0] = ((2 - _power) * rising) + ((_power - 1) * falling);
        var loss =
            _power == 1
                ? rising - (value * score)
                : (rising / (2 - _power)) + (falling / (_power - 1));
        return loss - Deviance.Minimum(value, _power);
    }

    public override void HessianVectorProduct(
        int row,
        Span<double> change,
        ReadOnlySpan<double> state
    ) => change[0] *= state[0];

    public override void AddCurvature(int row, ReadOnlySpan<double> state, Span<double> sums) =>
        sums[0] += state[0];
}
