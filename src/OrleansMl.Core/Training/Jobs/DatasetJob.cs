using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training.Jobs;

/// <summary>A job that reads the rows of a dataset version.</summary>
public abstract record DatasetJob : WorkerJob
{
    /// <summary>The dataset version.</summary>
    public required DatasetManifest Dataset { get; init; }

    /// <summary>Local paths of the manifest's shards, in their order.</summary>
    public required IReadOnlyList<string> ShardPaths { get; init; }

    /// <summary>Local paths of the manifest's image packs.</summary>
    public IReadOnlyList<LocalImagePack> ImagePacks { get; init; } = [];

    /// <summary>The pretrained encoders of the model's inputs.</summary>
    public IReadOnlyList<EncoderFile> Encoders { get; init; } = [];

    /// <summary>The folder in which a silo's workers share the outputs of frozen encoders; null disables the cache.</summary>
    public string? EmbeddingCacheDirectory { get; init; }

    /// <summary>The size limit of that folder.</summary>
    public long EmbeddingCacheBytes { get; init; }
}
