using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Gateway.Datasets;

/// <summary>A request to import files that this silo can read.</summary>
internal sealed record ImportPathRequest
{
    /// <summary>Absolute paths of files or of folders of tables, under one of the import roots.</summary>
    public required IReadOnlyList<string> Paths { get; init; }

    /// <summary>The import options.</summary>
    public DatasetImportOptions? Options { get; init; }
}
