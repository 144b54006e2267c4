using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>
/// Schedule-free averaging (Defazio et al. 2024, arXiv 2405.15682). Steps move a hidden sequence, and the round's weights lie near its running
/// average. Devices therefore train, evaluate and predict with the same weights.
/// </summary>
internal static class WeightAverage
{
    /// <summary>The average's part in the round's weights.</summary>
    private const double Averaged = 0.9;

    /// <summary>The strategy's first two slots.</summary>
    public static IReadOnlyList<StrategySlot> Slots { get; } = [new("iterate"), new("average")];

    /// <summary>Returns the fraction of a round's step that its weights take at once.</summary>
    public static double ImmediatePart(int step, double minWeight) =>
        (Averaged * WeightOf(step, minWeight)) + (1 - Averaged);

    /// <param name="minWeight">The least weight of the newest round in the average.</param>
    public static void Take(in StrategyWindow window, ReadOnlySpan<double> step, double minWeight)
    {
        var iterates = window.Slots[0];
        var averages = window.Slots[1];
        var weight = WeightOf(window.Totals.Step, minWeight);
        for (var i = 0; i < step.Length; i++)
        {
            if (window.Totals.Step == 1)
                iterates[i] = window.Weights[i];
            iterates[i] += step[i];
            averages[i] += weight * (iterates[i] - averages[i]);
            window.Weights[i] = (float)((Averaged * averages[i]) + ((1 - Averaged) * iterates[i]));
        }
    }

    // Round t has a weight in proportion to t.
    private static double WeightOf(int step, double minWeight) =>
        Math.Max(minWeight, 2.0 / (step + 1));
}
