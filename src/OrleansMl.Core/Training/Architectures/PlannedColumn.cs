using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>A column, its statistics over the training rows, and those over each split.</summary>
internal sealed record PlannedColumn(
    DatasetColumn Column,
    ColumnStatistics Train,
    IReadOnlyList<ColumnStatistics> Splits
)
{
    /// <summary>The path of the feature that uses the column, such as <c>input_features[2]</c>.</summary>
    public required string Path { get; init; }

    public required PlanReading Reading { get; init; }

    public string Name => Column.Name;

    public ColumnKind Kind => Column.Kind;

    public long Missing => Splits.Sum(s => s.Missing);

    /// <summary>Whether requests may omit the value: the column has missing values, or comes from the feature store, which may have none for a new key.</summary>
    public bool MayBeMissing => Missing > 0 || Column.Feature is not null;

    /// <summary>The most frequent spelling of each value, by its normalized form.</summary>
    private Dictionary<string, string> Spellings =>
        field ??= Splits
            .SelectMany(split => split.Values)
            .AggregateBy(value => value.Value, 0L, (rows, value) => rows + value.Count)
            .OrderByDescending(value => value.Value)
            .ThenBy(value => value.Key, StringComparer.Ordinal)
            .GroupBy(value => ValueText.Normalize(value.Key), value => value.Key)
            .ToDictionary(group => group.Key, group => group.First());

    /// <summary>Formats a value as in labels and vocabularies: booleans in their source spelling, and strings in their most frequent one.</summary>
    public string FormatValue(string value) =>
        Kind switch
        {
            ColumnKind.Boolean when bool.TryParse(value, out var flag) => CategoryText.Of(
                Column,
                flag
            ),
            ColumnKind.Text => Spellings.GetValueOrDefault(ValueText.Normalize(value), value),
            _ => value,
        };

    /// <summary>Reports an error for one of the feature's keys and returns the default value.</summary>
    public T? Reject<T>(string key, string message) => Reading.Reject<T>(Path, key, message);

    /// <summary>Training rows by value.</summary>
    public IReadOnlyDictionary<string, long> TrainCounts =>
        field ??= Train
            .Values.AggregateBy(v => FormatValue(v.Value), 0L, (rows, v) => rows + v.Count)
            .ToDictionary();
}
