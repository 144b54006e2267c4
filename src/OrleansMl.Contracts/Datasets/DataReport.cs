namespace OrleansMl.Contracts.Datasets;

/// <summary>The result of validating the new rows of a dataset version.</summary>
public sealed record DataReport
{
    private const int MaxNamed = 10;

    /// <summary>The validated version; null if the rows did not belong to a version yet.</summary>
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>The version that the rows were compared with; null if there was none.</summary>
    public DatasetVersionId? Against { get; init; }

    /// <summary>The number of rows validated: the rows that the version added.</summary>
    public required long Rows { get; init; }

    /// <summary>Whether an anomaly blocks the rows.</summary>
    public bool IsBlocked => Anomalies.Any(anomaly => anomaly.Blocks);

    /// <summary>The reason why the rows must not be used; null if no anomaly blocks them.</summary>
    public string? Refusal =>
        IsBlocked
            ? string.Join(
                "; ",
                Anomalies.Where(anomaly => anomaly.Blocks).Select(anomaly => anomaly.Text).Take(5)
            )
            : null;

    /// <summary>The anomalies, blocking ones first.</summary>
    public IReadOnlyList<DataAnomaly> Anomalies { get; init; } = [];

    /// <summary>Each column's distance from its previous distribution, except for the <see cref="UncheckedColumns"/>.</summary>
    public IReadOnlyList<ColumnDistance> Columns { get; init; } = [];

    /// <summary>The columns of free text or identifiers, whose values repeat too rarely to be checked for drift.</summary>
    public IReadOnlyList<string> UncheckedColumns { get; init; } = [];

    /// <summary>A sentence that names the first ten <see cref="UncheckedColumns"/> and says why they were not checked; null if there are none.</summary>
    public string? Note =>
        UncheckedColumns.Count == 0
            ? null
            : $"not checked for drift: {string.Join(", ", UncheckedColumns.Take(MaxNamed).Select(name => $"'{name}'"))}{(UncheckedColumns.Count > MaxNamed ? " and others" : "")} (free text or identifiers, whose values rarely repeat)";
}
