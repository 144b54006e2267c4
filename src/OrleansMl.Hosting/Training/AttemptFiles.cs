using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.Privacy;

namespace OrleansMl.Hosting.Training;

/// <summary>The local files that a worker needs, leased until disposal.</summary>
internal sealed class AttemptFiles(Func<ArtifactId, Task<IArtifactLease>> acquire) : IDisposable
{
    private readonly List<IArtifactLease> _leases = [];

    /// <summary>Fetches an artifact and returns its local path.</summary>
    public async Task<string> FetchAsync(ArtifactId artifact)
    {
        _leases.Add(await acquire(artifact));
        return _leases[^1].Path;
    }

    /// <summary>Fetches a start version.</summary>
    public async Task<StartInput> FetchAsync(TrainingStart start)
    {
        var version = $"{start.Version}";
        var onnx = await FetchAsync(start.Onnx);

        // The spec of a version without a weights file names the ONNX file twice.
        StartInput input = start.GraphSignature is { } signature
            ? new ImportedGraphInput
            {
                Version = version,
                OnnxPath = onnx,
                Signature = signature,
                OptimizerStatePath =
                    start.Weights == start.Onnx ? null : await FetchAsync(start.Weights),
            }
            : new WarmStartInput
            {
                Version = version,
                OnnxPath = onnx,
                WeightsPath = await FetchAsync(start.Weights),
                CarriedPath = start.Carried is { } carried ? await FetchAsync(carried) : null,
            };
        return input with
        {
            Dataset = start.Dataset,
            TrainedUntil = start.TrainedUntil,
            Seen = start.Seen,
            IsCrossValidated = start.IsCrossValidated,
        };
    }

    /// <summary>Fetches the shards of a dataset version.</summary>
    public async Task<IReadOnlyList<string>> FetchShardsAsync(DatasetManifest dataset)
    {
        var paths = new List<string>(dataset.Shards.Count);
        foreach (var shard in dataset.Shards)
            paths.Add(await FetchAsync(shard.Artifact));
        return paths;
    }

    /// <summary>Fetches pretrained encoders.</summary>
    public async Task<IReadOnlyList<EncoderFile>> FetchAsync(IReadOnlyList<PinnedEncoder> encoders)
    {
        List<EncoderFile> files = [];
        foreach (var encoder in encoders)
            files.Add(new EncoderFile(encoder, await FetchAsync(encoder.Onnx)));
        return files;
    }

    /// <summary>Fetches the image files of a dataset version.</summary>
    public async Task<IReadOnlyList<LocalImagePack>> FetchImagesAsync(DatasetManifest dataset)
    {
        List<LocalImagePack> packs = [];
        foreach (var pack in dataset.ImagePacks ?? [])
            packs.Add(new(await FetchAsync(pack.Content), await FetchAsync(pack.Index)));
        return packs;
    }

    /// <summary>Fetches a run's dataset and initial model, and builds the worker's input.</summary>
    public async Task<TrainingJob> PrepareAsync(
        TrainingRunSpec spec,
        DatasetManifest dataset,
        string scratch,
        string device,
        SupervisorServices services
    )
    {
        // A run's grain restarts it before it gets here, unless the grain is on a silo that still has the run's defaults.
        if (DefaultsRevisions.RequireRestart(spec))
            throw new InvalidInputException(
                $"'{spec.Name}' began with default settings that this silo does not have. Resume it after the cluster's upgrade, and it starts again with the new defaults."
            );

        if (NoisyRowCount.IsMissingIn(spec))
            throw new InvalidInputException(
                $"'{spec.Name}' was planned with exact statistics of its dataset, which its epsilon would not cover. Submit it again."
            );

        var paths = await FetchShardsAsync(dataset);
        return new TrainingJob
        {
            Config = spec.Config,
            OriginalConfig = spec.OriginalConfig,
            DefaultsRevision = spec.DefaultsRevision,
            KeepsNumericIds = spec.KeepsNumericIds,
            ChecksSanity = spec.ChecksSanity,
            EventsBefore = spec.EventsBefore,
            Dataset = spec.DatasetPolicy is { } policy
                ? PrivacyPolicies.ToPublicView(dataset, policy)
                : JoinedRows.AsSource(dataset, spec.Data?.Source),
            PrivateRows = spec.DatasetPolicy is null ? null : dataset,
            NoisyRows = spec.Privacy?.Rows,
            ShardPaths = paths,
            ImagePacks = await FetchImagesAsync(dataset),
            Start = spec.Start is { } start ? await FetchAsync(start) : null,
            Encoders = await FetchAsync(spec.Encoders ?? []),
            EmbeddingCacheDirectory = services.Directories.Embeddings,
            EmbeddingCacheBytes = services.Options.EmbeddingCacheBytes,
            ScratchDirectory = scratch,
            Device = device,
            Threads = services.Options.Threads,
            Cores = services.Cores,
            MemoryLimitBytes = services.MemoryLimitBytes,
        };
    }

    public void Dispose()
    {
        foreach (var lease in _leases)
            lease.Dispose();
    }
}
