using System.Globalization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>How scored rows got their features, and how many of them lack feature values.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureJoinSummary")]
public sealed record FeatureJoinSummary
{
    private const int MaxNamed = 5;

    /// <summary>The model's time column; null: it has none.</summary>
    [Id(0)]
    public string? TimeColumn { get; init; }

    /// <summary>Rows that got the values that were known at their own timestamp.</summary>
    [Id(1)]
    public long PointInTimeRows { get; init; }

    /// <summary>Rows that got the latest values, because they do not carry the time column.</summary>
    [Id(2)]
    public long LatestRows { get; init; }

    /// <summary>The number of rows with an empty cell in the time column. The time-dependent features of these rows are missing, as they are in training.</summary>
    [Id(3)]
    public long EmptyTimeRows { get; init; }

    /// <summary>Rows in which at least one feature has no value.</summary>
    [Id(4)]
    public long MissingRows { get; init; }

    /// <summary>The number of missing values in each feature column. Only features with missing values are listed.</summary>
    [Id(5)]
    public IReadOnlyDictionary<string, long> MissingByFeature { get; init; } =
        new Dictionary<string, long>();

    /// <summary>Feature columns that were already in the input. The feature store was used only to fill empty cells in these columns.</summary>
    [Id(6)]
    public IReadOnlyList<string> Supplied { get; init; } = [];

    /// <summary>For a single request: the values that replaced missing features, by column. When a table is scored, imputed features are listed with the other imputed columns instead.</summary>
    [Id(10)]
    public IReadOnlyDictionary<string, string>? ImputedValues { get; init; }

    /// <summary>For a single request: the entity keys that are absent or empty in a row with missing features; null if there are none.</summary>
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
        + (items.Count > MaxNamed ? $" and {items.Count - MaxNamed} more" : "");
}
