using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;

namespace OrleansMl.Grains.Datasets;

/// <summary>Persistent state of <see cref="DatasetFilesGrain"/>.</summary>
[GenerateSerializer]
[Alias("oml.DatasetFilesState")]
internal sealed record DatasetFilesState
{
    [Id(0)]
    public SharedLists<DatasetShard> Shards { get; init; } = new();

    [Id(1)]
    public SharedLists<ImagePack> Packs { get; init; } = new();
}
