using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Services.Serving.Batching;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Services.Serving;

/// <summary>
/// Loads versions into inference sessions on dedicated threads, with bounded concurrency. Files are fetched first, so that a stalled download
/// does not block other versions.
/// </summary>
internal sealed partial class ModelLoader(
    IGrainFactory grains,
    ServingCounters counters,
    InferenceThreads threads,
    ServingGpus gpus,
    GpuLoader gpuLoader,
    IOptions<PredictorOptions> options,
    TimeProvider time,
    ILogger<ModelLoader> logger,
    ILocalArtifacts? artifacts = null,
    IArtifactStore? store = null,
    IInferenceEngine? engine = null,
    IProjects? projects = null,
    LoadQuarantine? quarantine = null
) : IDisposable
{
    // Longer than the clients' default timeout, so that they report the error instead of waiting for a file that needs an operator.
    private static readonly TimeSpan MissingFileRetryAfter = TimeSpan.FromMinutes(2);

    private readonly SemaphoreSlim _loads = new(options.Value.ConcurrentLoads);

    /// <summary>Loads a version.</summary>
    /// <param name="check">Called with the memory estimate before the file is fetched. Rejects a model that can never fit.</param>
    /// <param name="reserve">Called with the GPU, if any, and the memory estimate just before each attempt to load, and again if the model needs more. Frees the capacity.</param>
    /// <param name="needsGpu">Whether to return null instead of loading the version on the CPU.</param>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="UnavailableException">It was unloaded by an operator, or its file cannot be fetched.</exception>
    /// <exception cref="OrleansMessageRejectionException">Two silos failed while being queried for the version.</exception>
    public async Task<LoadedModel?> LoadAsync(
        ModelVersionId version,
        Action<long> check,
        Action<ServingGpu?, long> reserve,
        bool needsGpu
    )
    {
        if (engine is not { } runtime || artifacts is null)
            throw new UnavailableException(
                $"This silo does not serve models (it lacks the role '{SiloRoles.Serve}'); send requests for {version} to another silo."
            );
        var record = await FindAllowedAsync(version);
        var serving = await GetPolicyAsync(version.Name);
        var info = store is null
            ? null
            : await store.FindAsync(record.Onnx, CancellationToken.None);
        var memory = MemoryOf(info?.Bytes ?? 0);
        var triesGpu =
            gpus.FindCandidates(version, ServingGpus.RequestOf(serving.Policy)).Count > 0;
        if (!triesGpu)
            check(memory);

        var sample = triesGpu ? await ReadSampleAsync(artifacts, record) : null;
        using var parts = await FetchPartsAsync(
            artifacts,
            record,
            info?.Assembly as ArtifactLayout
        );
        var file = await FetchAsync(artifacts, record, record.Onnx);
        LoadedModel? model = null;
        await _loads.WaitAsync();
        try
        {
            // Reserve only now, because a queued load's reservation could not be evicted for others.
            var (session, unbatched) = await DedicatedThread.RunAsync(
                () => quarantine?.Load(version, OpenAnywhere) ?? OpenAnywhere(),
                CancellationToken.None
            );
            model = session is null ? null : Create(version, serving, file, session, unbatched);
            return model;
        }
        finally
        {
            // A file that was assembled from parts takes up disk space, and only a GPU session reads it again.
            if (model is null || (parts is not null && model.Gpu is null))
                file.Dispose();
            _loads.Release();
        }

        (IInferenceSession? Session, string? Unbatched) OpenAnywhere()
        {
            var opened = triesGpu
                ? OpenOnGpu(runtime, file.Path, record, serving.Policy, sample, reserve)
                : default;
            if (opened.Session is not null || needsGpu)
                return opened;

            memory = MemoryOf((info?.Bytes ?? 0) + runtime.MeasureExpansion(file.Path));
            check(memory);
            reserve(null, memory);
            var onCpu = Open(runtime, file.Path, record, parts?.Files);
            // The size of the evaluator's tables is known only once they exist.
            if (onCpu.Session.Engine.Bytes is > 0 and var tables)
                reserve(null, memory + tables);
            return onCpu;
        }
    }

    /// <summary>Reads a model's policy, bypassing the route cache, whose refresh may be waiting for a load.</summary>
    public Task<ServingPolicySnapshot> GetPolicyAsync(string model) =>
        SiloFailures.RetryAsync(() =>
            grains.GetGrain<IModelServingGrain>(model).GetAsync(CancellationToken.None)
        );

    /// <summary>Derives a version's batching rules from a policy.</summary>
    public BatchRules RulesOf(ServingPolicy policy, IInferenceSession session, string? unbatched)
    {
        var batching = policy.Batching ?? BatchingPolicy.Default;
        return BatchRules.Of(
            batching,
            unbatched is null
                || (
                    batching.AssumeIndependentRows
                    && BatchShapes.FindBatchingObstacle(session.Signature) is null
                ),
            ThreadsOf(session).Count,
            time.TimestampFrequency
        );
    }

    public void ThrowIfQuarantined(ModelVersionId version) =>
        quarantine?.ThrowIfQuarantined(version);

    public void LiftQuarantine(ModelVersionId version) => quarantine?.Release(version);

    public void Dispose() => _loads.Dispose();

    private InferenceThreads ThreadsOf(IInferenceSession session) =>
        (session as GpuSession)?.Gpu.Threads ?? threads;

    private async Task<ModelVersionSnapshot> FindAllowedAsync(ModelVersionId version)
    {
        var record = await SiloFailures.RetryAsync(() =>
            grains
                .GetGrain<IModelGrain>(version.Name)
                .GetVersionAsync(version.Version, CancellationToken.None)
        ) ?? throw new NotFoundException($"Model version {version} was not found.");
        var isAllowed = await SiloFailures.RetryAsync(() =>
            grains
                .GetGrain<IModelResidencyGrain>(version.Name)
                .IsAllowedAsync(version.Version, CancellationToken.None)
        );
        return isAllowed
            ? record
            : throw new UnavailableException(
                $"Model version {version} was unloaded by an operator; load the version to resume serving it."
            );
    }

    private LoadedModel Create(
        ModelVersionId version,
        ServingPolicySnapshot serving,
        IArtifactLease file,
        IInferenceSession session,
        string? unbatched
    )
    {
        if (unbatched is not null)
            LogUnbatched(version, unbatched);
        var batcher = new VersionBatcher(
            version,
            session,
            RulesOf(serving.Policy, session, unbatched),
            counters.Of(version),
            ThreadsOf(session),
            time
        );
        return new LoadedModel(version, session, file, batcher, unbatched)
        {
            PolicyAt = time.GetTimestamp(),
            Requested = ServingGpus.RequestOf(serving.Policy),
            PolicyRevision = serving.Revision,
        };
    }

    private async Task<IReadOnlyList<InferenceTensor>?> ReadSampleAsync(
        ILocalArtifacts files,
        ModelVersionSnapshot record
    )
    {
        if (record.Golden is not { } golden)
            return null;

        using var file = await FetchAsync(files, record, golden);
        return GoldenSample
            .Parse(await File.ReadAllBytesAsync(file.Path, CancellationToken.None))
            .Inputs;
    }

    private async Task<PartLeases?> FetchPartsAsync(
        ILocalArtifacts files,
        ModelVersionSnapshot record,
        ArtifactLayout? layout
    ) =>
        layout is null
            ? null
            : await PartLeases.AcquireAsync(projects?.OwnerOf(record.Id.Name) ?? "", layout, part =>
                FetchAsync(files, record, part)
            );

    /// <summary>Fetches one of a version's files. After a timeout the download continues, and the next load waits for the remainder.</summary>
    private async Task<IArtifactLease> FetchAsync(
        ILocalArtifacts files,
        ModelVersionSnapshot record,
        ArtifactId artifact
    )
    {
        var limit = options.Value.FetchTimeout;
        using var deadline = new CancellationTokenSource(limit, time);
        try
        {
            return await files.AcquireVerifiedAsync(artifact, deadline.Token);
        }
        catch (ArtifactNotFoundException e)
        {
            throw new UnavailableException(
                $"The file of model version {record.Id} is missing on this silo. {e.Message} If the silos keep artifacts in local folders, set the same Storage:Artifacts:Peers:Secret on all silos, and make sure that the silo with the file is running. Otherwise, restore the file from a backup.",
                e
            )
            {
                // A silo that restarts comes back with its files within seconds.
                RetryAfter = e.MayBeOnAbsentSilo ? null : MissingFileRetryAfter,
            };
        }
        catch (ArtifactCorruptException e)
        {
            throw new UnavailableException(
                $"The file of model version {record.Id} is damaged. {e.Message}",
                e
            )
            {
                RetryAfter = MissingFileRetryAfter,
            };
        }
        catch (OperationCanceledException e) when (deadline.IsCancellationRequested)
        {
            throw new UnavailableException(
                $"The file of model version {record.Id} (artifact {artifact}) could not be fetched from the artifact store within {limit} ({PredictorOptions.Section}:{nameof(PredictorOptions.FetchTimeout)}).",
                e
            );
        }
    }

    private long MemoryOf(long fileBytes) =>
        options.Value.SessionOverheadBytes + (long)(fileBytes * options.Value.MemoryFactor);

    private (IInferenceSession? Session, string? Unbatched) OpenOnGpu(
        IInferenceEngine runtime,
        string path,
        ModelVersionSnapshot record,
        ServingPolicy policy,
        IReadOnlyList<InferenceTensor>? sample,
        Action<ServingGpu?, long> reserve
    )
    {
        var unbatched = UnbatchedOf(runtime, path, record, session: null);
        var template = new AcceleratorLoadOptions(Device: "")
        {
            // Padding adds rows, which is safe only if rows are known to be independent.
            MaxRows = unbatched is null
                ? (policy.Batching ?? BatchingPolicy.Default).MaxBatchSize
                : 0,
            Sample = sample,
        };
        return (
            gpuLoader.Load(record, path, ServingGpus.RequestOf(policy), template, reserve),
            unbatched
        );
    }

    private (IInferenceSession Session, string? Unbatched) Open(
        IInferenceEngine runtime,
        string path,
        ModelVersionSnapshot record,
        ModelPartFiles? parts
    )
    {
        var session = parts is null
            ? runtime.Load(path, record.Signature)
            : runtime.Load(path, record.Signature, parts);
        try
        {
            return (session, UnbatchedOf(runtime, path, record, session));
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    private string? UnbatchedOf(
        IInferenceEngine runtime,
        string path,
        ModelVersionSnapshot record,
        IInferenceSession? session
    )
    {
        if (record.Unbatched is { } known)
            return known.Length > 0 ? known : null;
        // Models trained here process rows independently by construction.
        if (record.Lineage.Config is not null)
            return BatchShapes.FindBatchingObstacle(record.Signature);
        // The import recorded no batching check, so run it on the file.
        var model = runtime.Read([new ModelSourceFile(record.Id.ToString(), path)], target: "");
        using var temporary = session is null ? runtime.Load(path, record.Signature) : null;
        return BatchShapes.FindBatchingObstacle(model.Signature)
            ?? BatchShapes.FindRowAlignmentRisk(model.Signature)
            ?? BatchSafetyCheck.Run(session ?? temporary!, model.Facts, time: time);
    }

    [LoggerMessage(
        LogLevel.Information,
        "Requests to model version {Version} run without batching: {Reason}."
    )]
    private partial void LogUnbatched(ModelVersionId version, string reason);
}
