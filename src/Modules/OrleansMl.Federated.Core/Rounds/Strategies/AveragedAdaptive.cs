using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>
/// Adaptive steps with averaged weights, for networks. The steps are multiples of the devices' own change, so there is no rate to tune, and
/// a pretrained model moves no faster than its devices move it.
/// </summary>
/// <param name="maxExamples">The cap on an update's weight, in examples.</param>
public sealed class AveragedAdaptive(int maxExamples) : MeanStrategy(maxExamples)
{
    /// <summary>The strategy's name in a configuration.</summary>
    public const string Type = "adaptive";

    private const double SecondMomentDecay = 0.9;

    /// <summary>A weight that changes less than those around it gets a step that is up to this much longer.</summary>
    private const double MaxBoost = 3;

    /// <summary>The average forgets old rounds, so that a long job follows a drift.</summary>
    private const double MinAverageWeight = 0.1;

    /// <summary>Devices that trained on smoothed weights in every round would get delayed feedback, and oscillate.</summary>
    private const int SmoothingInterval = 5;

    /// <summary>The first rounds improve faster than they swing, so smoothing begins after them.</summary>
    private const double UnsmoothedRounds = 6;

    private const double MinSmoothingWeight = 0.2;

    /// <inheritdoc/>
    public override string Name => Type;

    /// <inheritdoc/>
    public override IReadOnlyList<StrategySlot> Slots { get; } =
    [.. WeightAverage.Slots, new("second"), new("smoothed")];

    /// <inheritdoc/>
    public override void Apply(in StrategyWindow window)
    {
        var second = window.Slots[WeightAverage.Slots.Count];
        var total = 0.0;
        for (var i = 0; i < second.Length; i++)
        {
            var square = window.Delta[i] * window.Delta[i];
            second[i] = (SecondMomentDecay * second[i]) + ((1 - SecondMomentDecay) * square);
            total += second[i];
        }

        // Devices that have converged send the whole distance, so the weights take no more than that at once.
        var rate = 1 / WeightAverage.ImmediatePart(window.Totals.Step, MinAverageWeight);
        var typical = Math.Sqrt(total / second.Length);
        var step = new double[second.Length];
        for (var i = 0; i < step.Length; i++)
        {
            var own = Math.Sqrt(second[i]);
            var boost = own < typical ? MaxBoost / (1 + ((MaxBoost - 1) * own / typical)) : 1;
            step[i] = rate * boost * window.Delta[i];
        }

        WeightAverage.Take(window, step, MinAverageWeight);
        Smooth(window);
    }

    /// <summary>A round's weights lean towards the classes of its cohort. Every fifth round and the last therefore get the recent rounds' average.</summary>
    private static void Smooth(in StrategyWindow window)
    {
        var smoothed = window.Slots[WeightAverage.Slots.Count + 1];
        var weight = Math.Clamp(UnsmoothedRounds / window.Totals.Step, MinSmoothingWeight, 1);
        var isDue = window.Totals.IsLast || window.Totals.Step % SmoothingInterval == 0;
        for (var i = 0; i < smoothed.Length; i++)
        {
            smoothed[i] += weight * (window.Weights[i] - smoothed[i]);
            if (isDue)
                window.Weights[i] = (float)smoothed[i];
        }
    }
}
