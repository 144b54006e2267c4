namespace OrleansMl.Contracts.Datasets;

/// <summary>Selects the rows and the file format of a dataset export.</summary>
public sealed record DatasetExportOptions
{
    /// <summary>The file format.</summary>
    public DatasetExportFormat Format { get; init; }

    /// <summary>The split to export (<c>train</c>, <c>validation</c> or <c>test</c>), or null to export all rows.</summary>
    public string? Split { get; init; }

    /// <summary>
    /// The name of an extra column that holds each row's split. This column comes last in the file. If the name is null, no column is
    /// added.
    /// </summary>
    public string? SplitColumn { get; init; }
}
