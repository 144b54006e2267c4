using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Caching;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Serving.Caching;

/// <summary>
/// This silo's response cache. Concurrent identical requests share one run. If that run fails, each waiter runs its own request, so failures
/// are not shared. Thread-safe.
/// </summary>
public sealed class ResponseCache : IDisposable, IDatabaseCache
{
    private readonly ServingCounters _counters;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private readonly PredictionCacheStore _store;
    private readonly Dictionary<RequestDigest, TaskCompletionSource> _runs = [];
    private readonly CacheInstruments _instruments;
    private long _drops;

    public ResponseCache(
        ServingCounters counters,
        IOptions<ResponseCacheOptions> options,
        TimeProvider time
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        _counters = counters;
        _time = time;
        _store = new PredictionCacheStore(options.Value.MaxBytes);
        _instruments = new CacheInstruments(
            () => Read(store => store.Bytes),
            () => Read(store => store.Count),
            () => Read(store => store.Evictions),
            () => Read(store => store.Expirations)
        );
    }

    /// <summary>Returns a cached response, or runs the version and caches the result.</summary>
    internal async ValueTask<InferenceResponse> GetOrRunAsync(
        CachePolicy policy,
        InferenceRoute route,
        InferenceRequest request,
        ModelPredictor models,
        CancellationToken cancellationToken
    )
    {
        var began = _time.GetTimestamp();
        var key = RequestDigest.Of(request, route.Version, route.Snapshot.Serving.Revision);
        CachedPrediction? kept;
        TaskCompletionSource? run;
        long drops;
        var leads = false;
        lock (_gate)
        {
            drops = _drops;
            kept = _store.Take(key, began);
            if (!_runs.TryGetValue(key, out run) && kept is null)
            {
                run = new(TaskCreationOptions.RunContinuationsAsynchronously);
                _runs.Add(key, run);
                leads = true;
            }
        }
        if (kept is null && !leads)
        {
            await WaitAsync(run!.Task, request.Parameters, route.Version, cancellationToken);
            lock (_gate)
                kept = _store.Take(key, _time.GetTimestamp());
        }
        var counters = _counters.Of(route.Version);
        if (kept is not null)
        {
            _instruments.Hit();
            counters.CacheHit(Rows(request), _time.GetTimestamp() - began);
            return new InferenceResponse
            {
                Model = route.Version.Name,
                Version = route.Version.Version,
                Id = request.Id,
                Outputs = kept.Outputs,
                IsCached = true,
                Memory = kept.Memory,
            };
        }
        _instruments.Miss();
        var looked = _time.GetTimestamp() - began;
        if (!leads)
        {
            counters.CacheMiss(looked);
            return await models.RunAsync(route, request, cancellationToken);
        }
        try
        {
            var response = await models.RunAsync(route, request, cancellationToken);
            var completedAt = _time.GetTimestamp();
            Store(policy, key, route.Version, response, completedAt, drops);
            counters.CacheMiss(looked + _time.GetTimestamp() - completedAt);
            return response;
        }
        finally
        {
            lock (_gate)
                _runs.Remove(key);
            run!.SetResult();
        }
    }

    /// <summary>Evicts a version's responses, including those of runs in flight.</summary>
    public void Drop(ModelVersionId version)
    {
        lock (_gate)
        {
            _drops++;
            _store.Drop(version);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _instruments.Dispose();
        lock (_gate)
            _store.Clear();
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        lock (_gate)
        {
            _drops++;
            _store.Clear();
        }
    }

    private void Store(
        CachePolicy policy,
        RequestDigest key,
        ModelVersionId version,
        InferenceResponse response,
        long now,
        long drops
    )
    {
        var bytes = 0L;
        foreach (var tensor in response.Outputs)
            bytes += tensor.Data.Length;
        if (bytes > policy.MaxEntryBytes)
            return;
        // The copy is made before the lock is taken.
        var prediction = CachedPrediction.Copy(
            key,
            version,
            response.Outputs,
            now + policy.MaxAgeSeconds * _time.TimestampFrequency
        );
        lock (_gate)
        {
            if (drops == _drops && _store.TryAdd(prediction))
                return;
        }
        prediction.Memory.Release();
    }

    private async ValueTask WaitAsync(
        Task run,
        InferenceParameters parameters,
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (parameters.TimeoutMicroseconds <= 0)
        {
            await run.WaitAsync(cancellationToken);
            return;
        }
        try
        {
            await run.WaitAsync(
                TimeSpan.FromMicroseconds(parameters.TimeoutMicroseconds),
                _time,
                cancellationToken
            );
        }
        catch (TimeoutException error)
        {
            throw new UnavailableException(
                $"The request timed out after {parameters.TimeoutMicroseconds / 1e3:0.###} ms while waiting for model version {version} to finish an identical request.",
                error
            );
        }
    }

    private long Read(Func<PredictionCacheStore, long> what)
    {
        lock (_gate)
            return what(_store);
    }

    private static int Rows(InferenceRequest request) =>
        request.Inputs is [{ Shape: [var rows, ..] }, ..] ? (int)Math.Min(int.MaxValue, rows) : 1;
}
