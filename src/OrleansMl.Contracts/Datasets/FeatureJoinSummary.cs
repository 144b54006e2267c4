using System.Globalization;
using static System.FormattableString;

namespace OrleansMl.Contracts.Datasets;

/// <summary>A summary of how feature values were joined to the scored rows, and of how many rows lack feature values.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureJoinSummary")]
public sealed record FeatureJoinSummary
{
    private const int MaxNamed = 5;

    /// <summary>The model's time column, or null if the model has no time column.</summary>
    [Id(0)]
    public string? TimeColumn { get; init; }

    /// <summary>The number of rows that used a point-in-time join. Each of these rows got the feature values as of its own timestamp.</summary>
    [Id(1)]
    public long PointInTimeRows { get; init; }

    /// <summary>The number of rows that were joined with the latest feature values instead of point-in-time values. This happens if the input has no time column.</summary>
    [Id(2)]
    public long LatestRows { get; init; }

    /// <summary>
    /// The number of rows with an empty cell in the time column. A row without a timestamp gets missing values for its time-dependent
    /// features, just as in training.
    /// </summary>
    [Id(3)]
    public long EmptyTimeRows { get; init; }

    /// <summary>The number of rows in which at least one feature has no value.</summary>
    [Id(4)]
    public long MissingRows { get; init; }

    /// <summary>The number of missing values in each feature column. Only features with missing values are listed.</summary>
    [Id(5)]
    public IReadOnlyDictionary<string, long> MissingByFeature { get; init; } =
        new Dictionary<string, long>();

    /// <summary>
    /// The feature columns that the input already contained. In these columns, the feature store filled only the empty
    /// cells.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<string> Supplied { get; init; } = [];

    /// <summary>
    /// The values that were imputed for missing features in a single prediction request, by column name. This property is not used when you
    /// score a whole table. For a table, imputed features are reported in the same way as any other imputed column.
    /// </summary>
    [Id(10)]
    public IReadOnlyDictionary<string, string>? ImputedValues { get; init; }

    /// <summary>
    /// The entity keys that a prediction request omitted or left empty. Keys are reported only for rows that ended up with missing features. The
    /// list is null if no entity key was missing.
    /// </summary>
    [Id(11)]
    public IReadOnlyList<string>? MissingKeys { get; init; }

    /// <summary>Adds up the summaries of two sets of rows, either of which may be null.</summary>
    public static FeatureJoinSummary? Combine(FeatureJoinSummary? first, FeatureJoinSummary? second)
    {
        if (first is null || second is null)
            return first ?? second;

        return first with
        {
            PointInTimeRows = first.PointInTimeRows + second.PointInTimeRows,
            LatestRows = first.LatestRows + second.LatestRows,
            EmptyTimeRows = first.EmptyTimeRows + second.EmptyTimeRows,
            MissingRows = first.MissingRows + second.MissingRows,
            MissingByFeature = first
                .MissingByFeature.Concat(second.MissingByFeature)
                .GroupBy(feature => feature.Key, feature => feature.Value)
                .ToDictionary(feature => feature.Key, feature => feature.Sum()),
        };
    }

    /// <summary>Describes the join in one sentence.</summary>
    public override string ToString()
    {
        List<string> parts = [];
        if (PointInTimeRows > 0)
            parts.Add($"{Rows(PointInTimeRows)} joined point-in-time on '{TimeColumn}'");
        if (LatestRows > 0)
            parts.Add(
                $"{Rows(LatestRows)} joined with the latest values{(TimeColumn is null ? "" : $" (no '{TimeColumn}' given)")}"
            );
        if (EmptyTimeRows > 0)
            parts.Add($"{Rows(EmptyTimeRows)} with an empty '{TimeColumn}'");
        if (Supplied.Count > 0)
            parts.Add($"{List([.. Supplied.Select(name => $"'{name}'")])} supplied by the rows");

        List<string> missing =
        [
            .. MissingByFeature
                .OrderByDescending(feature => feature.Value)
                .ThenBy(feature => feature.Key, StringComparer.Ordinal)
                .Select(feature => $"'{feature.Key}' in {Number(feature.Value)}"),
        ];
        parts.Add(
            $"{Rows(MissingRows)} with missing features{(missing.Count == 0 ? "" : $" ({List(missing)})")}"
        );
        if (ImputedValues is { Count: > 0 } imputed)
            parts.Add(
                $"imputed {List([.. imputed.Select(pair => $"'{pair.Key}' with '{pair.Value}'")])}"
            );
        if (MissingKeys is { Count: > 0 } keys)
            parts.Add(
                $"missing entity {(keys.Count == 1 ? "key" : "keys")} {List([.. keys.Select(key => $"'{key}'")])}"
            );
        return $"Features: {string.Join("; ", parts)}.";
    }

    private static string Rows(long count) => count == 1 ? "1 row" : $"{Number(count)} rows";

    private static string Number(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string List(List<string> items) =>
        string.Join(", ", items.Take(MaxNamed))
        + (items.Count > MaxNamed ? Invariant($" and {items.Count - MaxNamed} more") : "");
}
