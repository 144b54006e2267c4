using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Numerics;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Monitoring.FirstTraffic;

/// <summary>Generates values that are distributed as a bundle's summary says, so that gross faults show before there is a history.</summary>
internal static class SummaryRows
{
    private const int Rows = 512;

    /// <summary>Returns the values of each input, unrelated to each other; null unless every input has a summary.</summary>
    public static double[][]? Of(SamplePlan plan) =>
        plan.Inputs.All(input =>
            input.Summary is { } summary && summary.Count + summary.Missing > 0
        )
            ? [.. plan.Inputs.Select(Generate)]
            : null;

    private static double[] Generate(SampledInput input, int seed)
    {
        var summary = input.Summary!;
        var present = (int)
            Math.Round((double)Rows * summary.Count / (summary.Count + summary.Missing));
        var values = Enumerable
            .Range(0, Rows)
            .Select(row =>
                row < present ? ValueAt(input, row / Math.Max(1.0, present - 1)) : double.NaN
            );
        var random = new SplitMix64((ulong)seed);
        return [.. values.OrderBy(_ => random.Next())];
    }

    private static double ValueAt(SampledInput input, double fraction)
    {
        var summary = input.Summary!;
        if (input.Sampled.IsOpaque)
            return 0;
        if (!input.Sampled.IsCategory)
            return input.Quantiles is [_, ..] points
                ? input.Encode(QuantilePoints.ValueAt(points, fraction))
                : double.NaN;

        var rank = fraction * summary.Count;
        foreach (var value in summary.Values)
        {
            rank -= value.Count;
            if (rank <= 0)
                return input.Encode(value.Value);
        }
        return CategorySlots.Rare;
    }
}
