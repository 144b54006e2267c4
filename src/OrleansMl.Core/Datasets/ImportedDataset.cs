using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>What comes of an import. Not the manifest, which grows with the table's columns and stands with the data set.</summary>
/// <param name="Dataset">The version that it made.</param>
public sealed record ImportedDataset(DatasetVersionId Dataset)
{
    /// <summary>Set only if a sync found nothing new, in which case the version existed before.</summary>
    public IReadOnlyList<string>? Notes { get; init; }
}
