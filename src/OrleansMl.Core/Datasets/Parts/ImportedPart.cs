using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Datasets.Parts;

/// <summary>Some files of an import, read as if they were the only ones.</summary>
/// <param name="Rows">Their shards, statistics and notes.</param>
/// <param name="Decisions">The decisions of their reader that the schema does not show. Parts can be joined only if they agree.</param>
public sealed record ImportedPart(DatasetImportResult Rows, string Decisions)
{
    /// <summary>The file with each row's hash, followed by its hash in <see cref="ColumnsWithoutIds"/>; null unless repeats are analyzed.</summary>
    public ArtifactId? Hashes { get; init; }

    /// <summary>The positions of the columns that are no IDs; null if there is no ID.</summary>
    public IReadOnlyList<int>? ColumnsWithoutIds { get; init; }
}
