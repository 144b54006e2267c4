using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Grains.Datasets;

/// <summary>Persistent state of a dataset version.</summary>
[GenerateSerializer]
[Alias("oml.DatasetVersionState")]
internal sealed record DatasetVersionState
{
    /// <summary>The whole manifest; null if it is <see cref="Packed"/>, as that of every new version is.</summary>
    [Id(0)]
    public DatasetManifest? Manifest { get; init; }

    /// <summary>Whether <see cref="IDatasetFilesGrain"/> holds the shards and image packs, which <see cref="Manifest"/> then omits.</summary>
    [Id(10)]
    public bool SharesFiles { get; init; }

    [Id(20)]
    public PackedManifest? Packed { get; init; }
}
