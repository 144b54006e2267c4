using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Deltas;

/// <summary>The statistics of one column in one split, relative to earlier ones.</summary>
/// <param name="Rest">Everything that the other members do not hold.</param>
/// <param name="KeepsRange">Whether the minimum and maximum are the earlier ones.</param>
/// <param name="Values">The value counts; null if there are none.</param>
/// <param name="Quantiles">The quantiles; null if there are none.</param>
internal sealed record ColumnDelta(
    ColumnStatistics Rest,
    bool KeepsRange,
    ValueCountsDelta? Values,
    QuantilesDelta? Quantiles
)
{
    public static ColumnDelta Between(ColumnStatistics? before, ColumnStatistics after)
    {
        var rest = after with { Values = [], Quantiles = [] };
        var keepsRange = WithRangeOf(rest, before) == rest;
        return new(
            keepsRange ? WithRangeOf(rest, source: null) : rest,
            keepsRange,
            after.Values.Count == 0
                ? null
                : ValueCountsDelta.Between(before?.Values ?? [], after.Values),
            after.Quantiles.Count == 0
                ? null
                : QuantilesDelta.Between(before?.Quantiles ?? [], after.Quantiles)
        );
    }

    public ColumnStatistics Apply(ColumnStatistics? before)
    {
        var rest = KeepsRange ? WithRangeOf(Rest, before) : Rest;
        return rest with
        {
            Values = Values?.Apply(before?.Values ?? []) ?? [],
            Quantiles = Quantiles?.Apply(before?.Quantiles ?? []) ?? [],
        };
    }

    private static ColumnStatistics WithRangeOf(
        ColumnStatistics column,
        ColumnStatistics? source
    ) =>
        column with
        {
            Minimum = source?.Minimum,
            Maximum = source?.Maximum,
            MinimumText = source?.MinimumText,
            MaximumText = source?.MaximumText,
        };
}
