namespace OrleansMl.Contracts.Datasets;

/// <summary>The result of validating the new rows of a dataset version.</summary>
public sealed record DataReport
{
    private const int MaxNamed = 10;

    /// <summary>The dataset version that was validated. The value is null if the rows had not yet been saved as a version.</summary>
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>The dataset version that the new rows were compared with, or null if there was no version to compare with.</summary>
    public DatasetVersionId? Against { get; init; }

    /// <summary>The number of rows that were validated. Validation covers only the rows that the version added.</summary>
    public required long Rows { get; init; }

    /// <summary>Whether at least one anomaly blocks the validated rows from being used.</summary>
    public bool IsBlocked => Anomalies.Any(anomaly => anomaly.Blocks);

    /// <summary>The reason why the rows must not be used; null if no anomaly blocks them.</summary>
    public string? Refusal =>
        IsBlocked
            ? string.Join(
                "; ",
                Anomalies.Where(anomaly => anomaly.Blocks).Select(anomaly => anomaly.Text).Take(5)
            )
            : null;

    /// <summary>The anomalies that validation found. Anomalies that block the rows are listed first.</summary>
    public IReadOnlyList<DataAnomaly> Anomalies { get; init; } = [];

    /// <summary>The distance between each column's new and previous distributions. The <see cref="UncheckedColumns"/> have no entry.</summary>
    public IReadOnlyList<ColumnDistance> Columns { get; init; } = [];

    /// <summary>
    /// The columns that were not checked for drift. Free-text and identifier columns cannot be checked for drift, because their values
    /// rarely repeat.
    /// </summary>
    public IReadOnlyList<string> UncheckedColumns { get; init; } = [];

    /// <summary>
    /// A sentence that names the first ten <see cref="UncheckedColumns"/> and says why they were not checked for drift. The note is null if
    /// no columns were skipped.
    /// </summary>
    public string? Note =>
        UncheckedColumns.Count == 0
            ? null
            : $"not checked for drift: {string.Join(", ", UncheckedColumns.Take(MaxNamed).Select(name => $"'{name}'"))}{(UncheckedColumns.Count > MaxNamed ? " and others" : "")} (free text or identifiers, whose values rarely repeat)";
}
