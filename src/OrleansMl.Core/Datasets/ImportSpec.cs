using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Datasets;

/// <summary>A request to import files as a dataset's next version. It declares no keys, so only silos can submit one, with files that the caller may read.</summary>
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
