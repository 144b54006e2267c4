namespace OrleansMl.Contracts.Datasets;

/// <summary>The result of validating the new rows of a dataset version.</summary>
public sealed record DataReport
{
    private const int MaxNamed = 10;

    /// <summary>The dataset version that was validated. The value is null if the rows had not yet been saved as a version.</summary>
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>The dataset version that the new rows were compared with, or null if there was no version to compare with.</summary>
    public DatasetVersionId? Against { get; init; }

    /// <summary>The number of rows that were validated. Only the rows that are new in this dataset version are validated.</summary>
    public required long Rows { get; init; }

    /// <summary>Whether at least one anomaly blocks the validated rows from being used.</summary>
    public bool IsBlocked => Anomalies.Any(anomaly => anomaly.Blocks);

    /// <summary>The reason why the data failed validation, or null if it passed.</summary>
    public string? Refusal =>
        IsBlocked
            ? string.Join(
                "; ",
                Anomalies.Where(anomaly => anomaly.Blocks).Select(anomaly => anomaly.Text).Take(5)
            )
            : null;

    /// <summary>The anomalies that validation found. Blocking anomalies are listed before warnings.</summary>
    public IReadOnlyList<DataAnomaly> Anomalies { get; init; } = [];

    /// <summary>The distance between each column's new and previous distributions. The <see cref="UncheckedColumns"/> have no entry.</summary>
    public IReadOnlyList<ColumnDistance> Columns { get; init; } = [];

    /// <summary>
    /// The columns that were not checked for drift. Free-text and identifier columns cannot be checked for drift, because their values
    /// rarely repeat.
    /// </summary>
    public IReadOnlyList<string> UncheckedColumns { get; init; } = [];

    /// <summary>
    /// A note that explains why some columns were not checked for drift. It names up to ten of the <see cref="UncheckedColumns"/>. The note is null if
    /// no columns were skipped.
    /// </summary>
    public string? Note =>
        UncheckedColumns.Count == 0
            ? null
            : $"not checked for drift: {string.Join(", ", UncheckedColumns.Take(MaxNamed).Select(name => $"'{name}'"))}{(UncheckedColumns.Count > MaxNamed ? " and others" : "")} (free text or identifiers, whose values rarely repeat)";
}
