namespace OrleansMl.Contracts.Datasets;

/// <summary>Selects the rows and the file format of a dataset export.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetExportOptions")]
public sealed record DatasetExportOptions
{
    /// <summary>The file format.</summary>
    [Id(0)]
    public DatasetExportFormat Format { get; init; }

    /// <summary>The split to export (<c>train</c>, <c>validation</c> or <c>test</c>), or null to export all rows.</summary>
    [Id(1)]
    public string? Split { get; init; }

    /// <summary>
    /// The name of an extra column that holds each row's split. This column comes last in the file. If the name is null, no column is
    /// added.
    /// </summary>
    [Id(2)]
    public string? SplitColumn { get; init; }
}
