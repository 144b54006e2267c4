using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>Averaged gradient steps in the coordinates of <see cref="StandardizedFeatures"/>. The rate follows from the noise and the job's length.</summary>
internal sealed class PrivateStep(FederatedSpec spec, NewtonLayout layout, TensorPlaces places)
    : Newton(spec.Work.MaxExamples)
{
    private const double ClassRate = 8;
    private const double NumberRate = 1.5;

    /// <summary>The rates hold for a job of up to this many rounds, with up to this much noise in each value of the mean update.</summary>
    private const double UsualRounds = 30;
    private const double UsualNoise = 0.02;

    private readonly StandardizedFeatures _features = new(layout);

    private readonly double _tailScale =
        StandardizedFeatures.TailOf(layout.Head)
        * StandardizedFeatures.BiasScale
        / StandardizedFeatures.MaxTailLength;

    public override IReadOnlyList<StrategySlot> Slots => WeightAverage.Slots;

    public override void Apply(in StrategyWindow window)
    {
        var rate = FindRate(window.Totals);
        var step = new double[window.Weights.Length];
        for (var output = 0; output < layout.Outputs; output++)
        {
            var own = places.Of(layout.Weights, output);
            var weights = step.AsSpan()[own];
            var bias = places.Of(layout.Biases, output).Start.Value;
            step[bias] = rate * window.Delta[bias];
            foreach (var tail in window.Delta[places.Of(NewtonLayout.Tail, output)])
                step[bias] += rate * tail * _tailScale;
            for (var i = 0; i < weights.Length; i++)
            {
                weights[i] = rate * window.Delta[own][i] * _features.Scales[i];
                step[bias] -= weights[i] * _features.Means[i];
            }

            var trends = window.Delta[places.Of(NewtonLayout.Trends, output)];
            foreach (var (index, number) in layout.Numbers.Index())
            {
                var slope = rate * trends[index] * StandardizedFeatures.TrendScale;
                foreach (var (i, width) in number.Ramps!.Widths().Index())
                    weights[number.First + i] += slope * width;
                step[bias] += slope * number.Ramps.Knots[0];
            }
        }

        WeightAverage.Take(window, step, minWeight: 0);
    }

    private double FindRate(RoundTotals totals)
    {
        var privacy = spec.Privacy!;
        var noise =
            privacy.Noise / (privacy.Type is PrivacyKind.Local ? Math.Sqrt(totals.A) : totals.A);
        return (layout.PredictsNumber ? NumberRate : ClassRate / Math.Sqrt(layout.Twins))
            * Math.Min(1, UsualNoise / noise)
            * Math.Sqrt(Math.Min(1, UsualRounds / spec.Stop.Rounds));
    }
}
