using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;

namespace OrleansMl.Grains.Datasets;

/// <summary>The files of one dataset version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetFiles")]
internal sealed record DatasetFiles(
    [property: Id(0)] DatasetShard[] Shards,
    [property: Id(1)] ImagePack[] Packs
);
