using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features.Windows;

/// <summary>
/// An aggregation over a moving window of one key's events. Its result is one <see cref="long"/>: the number for <c>count</c> and
/// <c>distinct</c>, the bits of a double (NaN: no value) for <c>sum</c> and <c>mean</c>, and an event's index (-1: none) for the others.
/// </summary>
/// <param name="Take">The aggregation.</param>
/// <param name="Value">The place of the aggregated value in an event; <c>last</c> ignores it.</param>
/// <param name="Of">The type of that value.</param>
/// <param name="Length">The window's length in microseconds; null: it has no start.</param>
/// <param name="Gap">The microseconds between the window's end and the time of the read.</param>
/// <param name="IsExclusive">See <see cref="FeatureReadTime.IsExclusive"/>.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct Window(
    FeatureAggregation Take,
    int Value,
    ColumnKind Of,
    long? Length,
    long Gap,
    bool IsExclusive
)
{
    /// <summary>The least age of an event in the window, in microseconds.</summary>
    public long MinimumAge => Math.Max(Gap, IsExclusive ? 1 : 0);

    /// <summary>The age at which an event leaves the window; null: it never does.</summary>
    public long? ExpiryAge => Gap + Length;

    /// <summary>Checks whether an event takes part. Aggregates skip missing values; <c>last</c> returns them.</summary>
    public bool Uses(in FeatureBlock events, int index) =>
        Take is FeatureAggregation.Last || !events.IsMissing(index, Value);

    /// <summary>Returns an event's value as a double.</summary>
    public double NumberOf(in FeatureBlock events, int index) =>
        Of is ColumnKind.Number
            ? BitConverter.Int64BitsToDouble(events.BitsOf(index, Value))
            : events.BitsOf(index, Value);

    /// <summary>Returns bits that are equal for equal values other than text. Adding zero turns -0 into 0.</summary>
    public long DistinctBitsOf(in FeatureBlock events, int index) =>
        Of is ColumnKind.Number
            ? BitConverter.DoubleToInt64Bits(NumberOf(events, index) + 0.0)
            : events.BitsOf(index, Value);

    /// <summary>Chooses between two events for <c>min</c>, <c>max</c> or <c>last</c>; -1 stands for no event.</summary>
    public int Choose(in FeatureBlock events, int earlier, int later)
    {
        if (earlier < 0 || later < 0 || Take is FeatureAggregation.Last)
            return Math.Max(earlier, later);

        var order =
            Of is ColumnKind.Number
                ? NumberOf(events, later).CompareTo(NumberOf(events, earlier))
                : events.BitsOf(later, Value).CompareTo(events.BitsOf(earlier, Value));
        var isBetter = Take is FeatureAggregation.Min ? order < 0 : order > 0;
        return isBetter ? later : earlier;
    }

    /// <summary>Returns the result of <c>sum</c> or <c>mean</c>.</summary>
    public long ResultOf(CompensatedSum sum, long count)
    {
        var value = Take is FeatureAggregation.Mean ? sum.Value / count : sum.Value;
        return BitConverter.DoubleToInt64Bits(count == 0 ? double.NaN : value);
    }
}
