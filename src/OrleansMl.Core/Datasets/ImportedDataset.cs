using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>An import's result. Omits the manifest, which grows with the column count and is stored with the dataset.</summary>
/// <param name="Dataset">The created version.</param>
public sealed record ImportedDataset(DatasetVersionId Dataset)
{
    /// <summary>Set only if a sync found nothing new, in which case the version existed before.</summary>
    public IReadOnlyList<string>? Notes { get; init; }
}
