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
    /// The columns that changed too much for the <c>relation</c> check. They are listed only if the expectations name that check under
    /// <c>block</c>.
    /// </summary>
    public IReadOnlyList<string> UncheckedRelations { get; init; } = [];

    /// <summary>The columns of data in time order that have drifted without the signature of a fault. Such drift is no anomaly.</summary>
    public IReadOnlyList<string> DriftedColumns { get; init; } = [];

    /// <summary>
    /// A note that names up to ten each of the <see cref="UncheckedColumns"/>, the <see cref="UncheckedRelations"/> and the
    /// <see cref="DriftedColumns"/>. The note is null if these lists are empty.
    /// </summary>
    public string? Note => string.Join("; ", DescribeLists()) is { Length: > 0 } note ? note : null;

    private IEnumerable<string> DescribeLists()
    {
        if (UncheckedColumns.Count > 0)
            yield return $"not checked for drift: {Quote(UncheckedColumns)} (free text or identifiers, whose values rarely repeat)";
        if (UncheckedRelations.Count > 0)
            yield return $"not checked for relations to other columns: {Quote(UncheckedRelations)} (too different from the earlier rows)";
        if (DriftedColumns.Count > 0)
            yield return $"drifted without a sign of a fault: {Quote(DriftedColumns)}";
    }

    private static string Quote(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MaxNamed).Select(name => $"'{name}'"))
        + (names.Count > MaxNamed ? " and others" : "");
}
