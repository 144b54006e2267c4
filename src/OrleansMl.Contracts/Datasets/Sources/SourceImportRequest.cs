namespace OrleansMl.Contracts.Datasets.Sources;

/// <summary>A request to import everything that a query returns or a prefix holds.</summary>
public sealed record SourceImportRequest
{
    /// <summary>The connection, and the query or prefix.</summary>
    public required DatasetSource Source { get; init; }

    /// <summary>The same options as for files.</summary>
    public DatasetImportOptions? Options { get; init; }
}
