using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Grains.Datasets;

/// <summary>Persistent state of a dataset version.</summary>
[GenerateSerializer]
[Alias("oml.DatasetVersionState")]
internal sealed record DatasetVersionState
{
    [Id(0)]
    public DatasetManifest? Manifest { get; init; }

    /// <summary>Whether <see cref="IDatasetFilesGrain"/> holds the shards and image packs, which <see cref="Manifest"/> then omits.</summary>
    [Id(10)]
    public bool SharesFiles { get; init; }
}
