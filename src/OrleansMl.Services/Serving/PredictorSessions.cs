using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Services.Serving.Batching;
using OrleansMl.Services.Serving.Residency;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Serving;

/// <summary>
/// The model versions loaded on this silo, with one session per version shared by all requests. The first request starts the load
/// in the background, and concurrent requests wait for the same load. A failed load fails all of them, and is retried by the first
/// request after a backoff delay. Thread-safe.
/// </summary>
internal sealed partial class PredictorSessions : ILocalPredictor, IDisposable, IDatabaseCache
{
    private static readonly TimeSpan PolicyRefreshInterval = TimeSpan.FromSeconds(1);

    private readonly ModelLoader _loader;
    private readonly ServingGpus _gpus;
    private readonly ModelRoutes _routes;
    private readonly ServingCounters _counters;
    private readonly ShardLanes _lanes;
    private readonly PredictorOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly string _silo;
    private readonly ServingInstruments _instruments;
    private readonly GpuInstruments _gpuInstruments;

    // The models that are ready to serve, readable without taking the lock.
    private readonly ConcurrentDictionary<ModelVersionId, LoadedModel> _warm = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<ModelVersionId, SessionEntry> _entries = [];
    private readonly SharedWeightCharges _shared;
    private long _reservedBytes;
    private long _revision;

    public PredictorSessions(
        ModelLoader loader,
        ServingGpus gpus,
        ModelRoutes routes,
        ServingCounters counters,
        InferenceThreads threads,
        ShardLanes lanes,
        IOptions<SiloMetadata> metadata,
        IOptions<PredictorOptions> options,
        TimeProvider time,
        ILogger<PredictorSessions> logger
    )
    {
        _loader = loader;
        _gpus = gpus;
        _routes = routes;
        _counters = counters;
        _lanes = lanes;
        _options = options.Value;
        _shared = new(_options.MemoryFactor);
        _time = time;
        _logger = logger;
        _silo = metadata.Value.Metadata.GetValueOrDefault(SiloMetadataKeys.Name) ?? "";
        Available = SiloTags.Contain(
            metadata.Value.Metadata.GetValueOrDefault(SiloMetadataKeys.Roles),
            SiloRoles.Serve
        );
        _instruments = new ServingInstruments(
            threads,
            counters,
            time,
            () => _warm.Values,
            () => Interlocked.Read(ref _reservedBytes)
        );
        _gpuInstruments = new GpuInstruments(gpus, Index);
        gpus.Failed += OnGpuFailed;
    }

    public bool Available { get; }

    /// <summary>Increases whenever a version is loaded or removed.</summary>
    public long Revision => Interlocked.Read(ref _revision);

    public async ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var model = TryEnter(version) ?? await LoadForRequestAsync(version, cancellationToken);
        try
        {
            var inputs = TensorValidation.Check(version, model.Signature, request);
            var started = _time.GetTimestamp();
            RefreshPolicyIfStale(model, started);

            if (request.Parameters?.Priority != ShardLanes.BulkPriority)
                _lanes.NotePrediction();

            var requested = request.Outputs ?? [];
            var result = await model.Batcher.RunAsync(
                inputs,
                ClassScores.AddTo(requested, model.Signature),
                request.Parameters ?? InferenceParameters.None,
                cancellationToken
            );
            GrainTelemetry.PredictionSeconds.Record(_time.GetElapsedTime(started).TotalSeconds);

            return new InferenceResponse
            {
                Model = version.Name,
                Version = version.Version,
                Id = request.Id,
                Outputs = result.Check(version, model.Signature, requested),
                Memory = result.Memory,
            };
        }
        finally
        {
            model.Exit();
        }
    }

    public async ValueTask<ModelSignature> GetSignatureAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var model = await EnterAsync(version, cancellationToken);
        try
        {
            return model.Signature;
        }
        finally
        {
            model.Exit();
        }
    }

    /// <summary>Loads a version now on its policy's device, ignoring the backoff delay of an earlier failure.</summary>
    public async Task<ModelResidence> LoadAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        lock (_gate)
        {
            if (_entries.TryGetValue(version, out var entry) && entry.Load is { IsFaulted: true })
                entry.Load = null;
        }

        var model = await EnterAsync(version, cancellationToken);
        model.Exit();
        if (_gpus.All.Count > 0)
            await MoveIfNeededAsync(model, await _loader.GetPolicyAsync(version.Name))
                .WaitAsync(cancellationToken);

        lock (_gate)
            return _entries.TryGetValue(version, out var entry)
                ? Describe(version, entry)
                : throw new UnavailableException(
                    $"Model version {version} was evicted right after loading: the models in use on silo {_silo} exceed its memory budget."
                );
    }

    /// <summary>Unloads a version once its in-flight requests finish. Waits for a load in progress first.</summary>
    public async Task UnloadAsync(ModelVersionId version)
    {
        Task<LoadedModel>? load;
        lock (_gate)
            load = _entries.GetValueOrDefault(version)?.Load;
        if (load is not null)
            await ((Task)load).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        LoadedModel? model;
        lock (_gate)
        {
            model = _warm.GetValueOrDefault(version);
            Remove(version);
        }
        _gpus.Forget(version);
        _loader.LiftQuarantine(version);
        if (model is null)
            return;

        model.Release();
        LogUnloaded(version);
    }

    /// <summary>Lists every version that is loaded, is loading or failed to load.</summary>
    public IReadOnlyList<ModelResidence> Index()
    {
        lock (_gate)
            return [.. _entries.Select(pair => Describe(pair.Key, pair.Value))];
    }

    /// <summary>The versions that are loaded and ready to serve.</summary>
    public IReadOnlyList<ModelVersionId> Warm => [.. _warm.Keys];

    /// <summary>The number of queued requests across all versions.</summary>
    public int Waiting => _warm.Values.Sum(model => model.Batcher.Waiting);

    public void Dispose()
    {
        List<LoadedModel> models;
        lock (_gate)
        {
            models = [.. _entries.Values.Select(entry => entry.Model).OfType<LoadedModel>()];
            _entries.Clear();
            _warm.Clear();
        }

        foreach (var model in models)
        {
            model.Batcher.Dispose();
            model.Release();
        }
        _instruments.Dispose();
        _gpuInstruments.Dispose();
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        foreach (var residence in Index())
            UnloadAsync(residence.Version).Ignore();
    }

    // Counts a load failure as a failed request, since no batcher exists yet to record it. After a quarantine error, another silo gets the request.
    private async Task<LoadedModel> LoadForRequestAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var started = _time.GetTimestamp();
        try
        {
            return await LoadAndEnterAsync(version, cancellationToken);
        }
        catch (UnavailableException error) when (!LoadQuarantine.Caused(error))
        {
            _counters.Of(version).RecordFailure(_time.GetTimestamp() - started);
            throw;
        }
    }

    /// <summary>Acquires a reference to the model, loading it if necessary. The caller must call <see cref="LoadedModel.Exit"/>.</summary>
    private ValueTask<LoadedModel> EnterAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        TryEnter(version) is { } model
            ? new(model)
            : new(LoadAndEnterAsync(version, cancellationToken));

    /// <summary>Acquires a reference to the model; null if it is not loaded.</summary>
    private LoadedModel? TryEnter(ModelVersionId version)
    {
        if (!_warm.TryGetValue(version, out var model) || !model.TryEnter())
            return null;

        model.UsedAt = _time.GetTimestamp();
        return model;
    }

    private async Task<LoadedModel> LoadAndEnterAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (!Available)
            throw new UnavailableException(
                $"This silo does not serve models (it lacks the role '{SiloRoles.Serve}'); send requests for {version} to another silo."
            );

        // Repeats if the model is evicted between its load and TryEnter.
        while (true)
        {
            Task<LoadedModel> load;
            lock (_gate)
            {
                var now = _time.GetUtcNow();
                if (!_entries.TryGetValue(version, out var entry))
                {
                    entry = new SessionEntry();
                    _entries[version] = entry;
                }
                if (entry.Model is { } loaded && loaded.TryEnter())
                    return loaded;

                if (entry.Load is { IsFaulted: true } failed)
                {
                    if (LoadQuarantine.Caused(failed.Exception!.InnerException!))
                        _loader.ThrowIfQuarantined(version);
                    else if (now < entry.RetryAt)
                        throw LoadErrors.DuringBackoff(
                            version,
                            failed.Exception!.InnerException!,
                            entry.Error,
                            entry.RetryAt - now
                        );
                    entry.Load = null;
                }

                // Load on the thread pool, not on the scheduler of whichever grain calls first.
                load = entry.Load ??= Task.Run(
                    () => LoadEntryAsync(version, entry),
                    CancellationToken.None
                );
            }

            // The load may wait for the database or the store, and continues for later requests if this one gives up.
            await OutageDeadline.LimitAsync(load.WaitAsync(cancellationToken));
            var model = await load;
            if (model.TryEnter())
            {
                model.UsedAt = _time.GetTimestamp();
                return model;
            }
        }
    }

    private async Task<LoadedModel> LoadEntryAsync(ModelVersionId version, SessionEntry entry)
    {
        try
        {
            var model = (
                await _loader.LoadAsync(
                    version,
                    ThrowIfOverBudget,
                    (gpu, bytes) => Reserve(entry, gpu, bytes),
                    needsGpu: false
                )
            )!;
            model.UsedAt = _time.GetTimestamp();

            long bytes;
            lock (_gate)
            {
                entry.Model = model;
                entry.Failures = 0;
                entry.Error = "";
                ChargeSharedOnce(entry, model);
                bytes = entry.Bytes + _shared.ShareOf(entry.Shared);
                _warm[version] = model;
                _revision++;
            }

            GrainTelemetry.Loads.Add(1, GrainTelemetry.Tag("result", "loaded"));
            LogLoaded(version, bytes);
            return model;
        }
        catch (Exception error)
        {
            lock (_gate)
            {
                Charge(entry, gpu: null, bytes: 0);
                entry.Error = error.Message;
                // Don't remember versions that do not exist, since callers can request any name. Don't remember a silo failure either:
                // it says nothing about the version, and the next request may reach another silo.
                if (
                    error is NotFoundException
                    || SiloFailures.IsSiloFailure(error)
                    || _entries.Count > 4 * _options.SessionLimit
                )
                    _entries.Remove(version);
                entry.RetryAt = _time.GetUtcNow() + GetRetryDelay(entry.Failures++);
            }

            GrainTelemetry.Loads.Add(1, GrainTelemetry.Tag("result", "failed"));
            LogLoadFailed(error, version);
            throw LoadErrors.Describe(version, error);
        }
    }

    private void ThrowIfOverBudget(long bytes)
    {
        if (bytes > _options.MaxSessionBytes)
            throw new UnavailableException(
                $"the model needs {bytes:N0} bytes of memory, but silo {_silo} allows only {_options.MaxSessionBytes:N0} bytes for all models together ({PredictorOptions.Section}:{nameof(PredictorOptions.MaxSessionBytes)})."
            );
    }

    /// <summary>Removes a version. The caller must hold the lock.</summary>
    private void Remove(ModelVersionId version)
    {
        if (_entries.Remove(version, out var entry))
            Charge(entry, gpu: null, bytes: 0);
        // Remove the model even if it has no entry, as after a load that outlived its entry. Otherwise eviction would loop forever.
        if (_warm.TryRemove(version, out _))
            _revision++;
    }

    /// <summary>Periodically refreshes the batching rules and the device from the serving policy, in the background so that no request waits.</summary>
    private void RefreshPolicyIfStale(LoadedModel model, long now)
    {
        if (_time.GetElapsedTime(model.PolicyAt, now) < PolicyRefreshInterval)
            return;

        model.PolicyAt = now;
        // Not awaited: the task logs its own errors.
        _ = ApplyPolicyAsync(model);
    }

    private async Task ApplyPolicyAsync(LoadedModel model)
    {
        try
        {
            var route = await _routes.GetAsync(model.Version.Name, CancellationToken.None);
            model.Batcher.Rules = _loader.RulesOf(
                route.Serving.Policy,
                model.Session,
                model.Unbatched
            );
            await MoveIfNeededAsync(model, route.Serving);
        }
        catch (Exception error)
        {
            LogPolicyFailed(error, model.Version);
        }
    }

    private ModelResidence Describe(ModelVersionId version, SessionEntry entry) =>
        new()
        {
            Version = version,
            Silo = _silo,
            State = entry switch
            {
                { Model: not null } => ModelResidenceState.Ready,
                { Load.IsFaulted: true } => ModelResidenceState.Failed,
                _ => ModelResidenceState.Loading,
            },
            Reason = entry.Model is null ? entry.Error : "",
            MemoryBytes = entry.Bytes + _shared.ShareOf(entry.Shared),
            MaxBatchSize = entry.Model?.Batcher.Rules.MaxRows ?? 1,
            Unbatched = entry.Model?.Unbatched ?? "",
            Placement = DescribePlacement(entry.Model),
            Engine = entry.Model?.DescribeEngine(_silo),
            Waiting = entry.Model?.Batcher.Waiting ?? 0,
            UsedAt = entry.Model is { UsedAt: > 0 and var used }
                ? _time.GetUtcNow() - _time.GetElapsedTime(used)
                : null,
        };

    private TimeSpan GetRetryDelay(int failures)
    {
        var factor = Math.Pow(2, Math.Min(failures, 30));
        var delay = _options.RetryDelay * factor;
        return delay < _options.MaxRetryDelay ? delay : _options.MaxRetryDelay;
    }
}
