namespace OrleansMl.Contracts.Datasets;

/// <summary>Selects the rows and the file format of a dataset export.</summary>
public sealed record DatasetExportOptions
{
    /// <summary>The file format.</summary>
    public DatasetExportFormat Format { get; init; }

    /// <summary><c>train</c>, <c>validation</c> or <c>test</c>; null exports all rows.</summary>
    public string? Split { get; init; }

    /// <summary>The name of an additional last column that holds each row's split; null adds none.</summary>
    public string? SplitColumn { get; init; }
}
