using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Trust;

namespace OrleansMl.Core.Datasets;

/// <summary>The ask to import files as a dataset's next version. It declares no keys: the gateway alone makes one, of files that the caller may have.</summary>
public sealed record ImportSpec : IUsesResources
{
    /// <summary>The dataset.</summary>
    public required string Dataset { get; init; }

    /// <summary>The files.</summary>
    public required IReadOnlyList<ImportFile> Files { get; init; }

    /// <summary>How.</summary>
    public required DatasetImportOptions Options { get; init; }

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() => [ResourceUse.Store(ResourceKind.Dataset, Dataset)];
}
