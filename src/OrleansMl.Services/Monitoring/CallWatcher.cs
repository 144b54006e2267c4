using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Descriptors;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Monitors requests to models. The hot path copies sampled requests into a bounded queue; a dedicated thread counts
/// them shortly after. A full queue drops the copy, never the request. Thread-safe.
/// </summary>
internal sealed partial class CallWatcher(
    WatchProfiles profiles,
    Lazy<DistanceDetectors> detectors,
    PayloadLog rows,
    PredictionLog predictions,
    ILocalSiloDetails silo,
    IOptions<WatchOptions> options,
    TimeProvider time,
    ILogger<CallWatcher> logger
) : IInferenceObserver, IDisposable, IDatabaseCache
{
    private readonly WatchOptions _options = options.Value;
    private readonly string _prefix =
        $"{silo.SiloAddress.GetConsistentHashCode():x8}{silo.SiloAddress.Generation:x}";
    private readonly ConcurrentQueue<QueuedCall> _queue = new();
    private readonly ConcurrentDictionary<ModelVersionId, WatchedVersionCounts> _versions = new();
    private readonly AutoResetEvent _wake = new(false);
    private readonly Lock _drain = new();
    private readonly Lock _start = new();
    private ITimer? _timer;
    private int _isDue;
    private int _queued;
    private long _queuedBytes;
    private long _calls;
    private volatile bool _started;
    private volatile bool _stopped;

    /// <summary>Identifies this silo instance.</summary>
    public string Reporter { get; } = silo.SiloAddress.ToParsableString();

    /// <summary>The versions that this silo is monitoring.</summary>
    public IEnumerable<WatchedVersionCounts> Versions => _versions.Values;

    public void OnPrediction(
        in InferenceRoute route,
        InferenceRequest request,
        InferenceResponse response
    )
    {
        if (route.Call.IsUnmonitored)
            return;
        if (route.Snapshot.Serving.Policy.Watch is { } watch)
            Copy(route, watch, request.Id, request.Inputs, response.Outputs, rejection: null);
        if (PredictionLog.FindPolicy(route) is { } quality)
            predictions.Take(route, quality, response, request);
    }

    public void OnRejection(in InferenceRoute route, RejectionCount rejection)
    {
        if (route.Snapshot.Serving.Policy.Watch is { } watch)
            Copy(route, watch, requestId: null, [], [], rejection);
    }

    public ValueTask<bool> WaitForStorageAsync(in InferenceRoute route, InferenceRequest request) =>
        route.Prediction.IsNone
        || route.Call.IsUnmonitored
        || PredictionLog.FindPolicy(route) is null
            ? new(true)
            : predictions.WaitAsync(route, request);

    public async Task FlushAsync(string model, CancellationToken cancellationToken)
    {
        if (!await predictions.TryFlushAsync(model, cancellationToken))
            throw new UnavailableException(
                $"The predictions of model '{model}' could not be stored for their ground truth. The silo's log has the cause."
            );
    }

    /// <summary>Discards a version's counts. Its next request starts from zero.</summary>
    public void Forget(ModelVersionId version) => _versions.TryRemove(version, out _);

    /// <summary>Processes all queued requests. Called by the monitoring thread and by callers that need up-to-date counts.</summary>
    public void Drain()
    {
        lock (_drain)
        {
            // The limit applies to concurrently monitored versions, so evict idle ones.
            var isFull = _versions.Count >= _options.VersionLimit;
            foreach (var version in _versions.Values)
            {
                ApplyLoadedProfile(version);
                if (isFull && version.IsIdle)
                    Forget(version.Version);
            }
            // Photos can arrive faster than they are described, and reports wait for this lock.
            for (var left = _queue.Count; left > 0 && _queue.TryDequeue(out var call); left--)
                ProcessCall(call);
        }
    }

    public void Dispose()
    {
        lock (_start)
        {
            // Registered under two service types, so the container disposes it twice.
            if (_stopped)
                return;
            _stopped = true;
            _timer?.Dispose();
            // Once started, the thread owns the event. Signal it to exit.
            if (_started)
                _wake.Set();
            else
                _wake.Dispose();
        }
    }

    /// <inheritdoc/>
    public void DropCached() => _versions.Clear();

    private void Copy(
        in InferenceRoute route,
        WatchPolicy watch,
        string? requestId,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<InferenceTensor> outputs,
        RejectionCount? rejection
    )
    {
        var id = requestId is { Length: > 0 and <= MaxIdLength } own
            ? own
            : $"{_prefix}-{Interlocked.Increment(ref _calls):x}";
        var draw = CallSampling.Draw(id);
        if (draw >= watch.Sample && !(draw < watch.Payloads?.Sample))
            return;
        var bytes = TensorCopy.SizeOf(inputs) + TensorCopy.SizeOf(outputs);
        if (
            bytes > MaxCallBytes
            || Volatile.Read(ref _queued) >= _options.QueuedCalls
            || Volatile.Read(ref _queuedBytes) + bytes > _options.QueuedBytes
        )
        {
            Drop("queue");
            return;
        }
        var queued = Interlocked.Increment(ref _queued);
        Interlocked.Add(ref _queuedBytes, bytes);
        _queue.Enqueue(
            new QueuedCall(
                new WatchedCall
                {
                    Version = route.Version,
                    Reference = route.Call.Reference,
                    At = time.GetUtcNow(),
                    CallId = id,
                    Caller = route.Call.Caller,
                    Inputs = inputs,
                    Keys = route.Call.Keys ?? [],
                    Imputed = route.Call.Imputed,
                    Outputs = outputs,
                    Rejection = rejection,
                },
                route.Snapshot.Serving,
                draw,
                (int)bytes
            )
        );
        if (!_started)
            Start();
        if (queued == WakeAtCalls)
            Wake();
        ScheduleCheck();
    }

    // The timer is idle without traffic. Only the first request of a period arms it.
    private void ScheduleCheck()
    {
        if (Volatile.Read(ref _isDue) == 0 && Interlocked.Exchange(ref _isDue, 1) == 0)
            _timer?.Change(_options.DrainPeriod, Timeout.InfiniteTimeSpan);
    }

    private void ProcessCall(QueuedCall call)
    {
        var id = call.Version;
        if (!_versions.TryGetValue(id, out var version))
        {
            if (_versions.Count >= _options.VersionLimit)
            {
                Done(call, "versions");
                return;
            }
            version = new WatchedVersionCounts(id);
            _versions[id] = version;
        }
        // A stale route may still deliver requests with an older revision.
        if (call.Serving.Revision > version.Revision)
        {
            version.Revision = call.Serving.Revision;
            var current = version.Counter;
            var serving = call.Serving;
            version.Loading = Task.Run(() => LoadAsync(id, serving, current));
        }
        ApplyLoadedProfile(version);
        if (version.Loading is null && version.Counter is not null)
            Count(call, version.Counter);
        else if (!version.TryHold(call))
            Done(call, "loading");
    }

    /// <summary>Returns the counter for a policy: the current one if its counts remain comparable.</summary>
    private async Task<VersionCounter> LoadAsync(
        ModelVersionId id,
        ServingPolicySnapshot serving,
        VersionCounter? current
    )
    {
        var profile = await profiles.GetAsync(id, serving, CancellationToken.None);
        if (current?.Profile.Key == profile.Key)
            return current;

        var detector = profile.Distance is { } plan
            ? await detectors.Value.FitAsync(plan, CancellationToken.None)
            : null;
        List<DescriptorReference> descriptors = [];
        foreach (var input in profile.Descriptors)
            descriptors.Add(await detectors.Value.FitAsync(input, CancellationToken.None));
        return new VersionCounter(profile, _options.UnreportedWindows, detector)
        {
            Descriptors = descriptors,
        };
    }

    /// <summary>Applies a profile that has finished loading.</summary>
    private void ApplyLoadedProfile(WatchedVersionCounts version)
    {
        if (version.Loading is not { IsCompleted: true } loading)
            return;
        version.Loading = null;
        if (loading.IsCompletedSuccessfully)
        {
            version.Counter = Completed(loading);
        }
        else
        {
            LogNoProfile(loading.Exception?.InnerException, version.Version);
            // Reload on the next request.
            version.Revision = -1;
        }
        while (version.Pending.TryDequeue(out var call))
        {
            if (version.Counter is { } counter && loading.IsCompletedSuccessfully)
                Count(call, counter);
            else
                Done(call, "loading");
        }
    }

    private static VersionCounter Completed(Task<VersionCounter> task) =>
        task.GetAwaiter().GetResult();

    private void Count(QueuedCall call, VersionCounter counter)
    {
        var watch = call.Serving.Policy.Watch!;
        try
        {
            if (call.Rejection is { } rejection)
            {
                if (call.Draw < watch.Sample)
                    counter.Add(rejection, call.At);
                return;
            }

            if (call.Draw < watch.Sample)
            {
                var outliers = counter.Add(
                    counter.Profile.Unpack(call.Read(), except: []),
                    watch.Outliers,
                    watch.OutOfDistribution?.Examples ?? 0
                );
                WatchTelemetry.Calls.Add(1);
                if (outliers > 0)
                    WatchTelemetry.Outliers.Add(outliers);
            }
            if (watch.Payloads is { } payloads && call.Draw < payloads.Sample)
            {
                if (!rows.TryAdd(counter.Profile.ForLog(call.Read(), payloads.Exclude), payloads))
                    WatchTelemetry.Dropped.Add(1, GrainTelemetry.Tag("reason", "payloads"));
            }
        }
        finally
        {
            Done(call, null);
        }
    }

    private void Done(QueuedCall call, string? dropped)
    {
        Interlocked.Decrement(ref _queued);
        Interlocked.Add(ref _queuedBytes, -call.Bytes);
        call.Release();
        if (dropped is not null)
            Drop(dropped);
    }

    private static void Drop(string reason) =>
        WatchTelemetry.Dropped.Add(1, GrainTelemetry.Tag("reason", reason));

    private void Start()
    {
        lock (_start)
        {
            if (_started || _stopped)
                return;
            _timer = time.CreateTimer(
                static watcher => ((CallWatcher)watcher!).Wake(),
                this,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan
            );
            new Thread(Work)
            {
                IsBackground = true,
                CurrentCulture = CultureInfo.InvariantCulture,
                Name = "model-watch",
            }.Start();
            _started = true;
        }
    }

    private void Wake()
    {
        lock (_start)
        {
            // The timer may still fire after disposal.
            if (!_stopped)
                _wake.Set();
        }
    }

    private void Work()
    {
        using var wake = _wake;
        while (!_stopped)
        {
            wake.WaitOne();
            Interlocked.Exchange(ref _isDue, 0);
            try
            {
                Drain();
            }
            catch (Exception error)
            {
                LogFailed(error);
            }
            // The remaining requests are waiting for a profile or arrived during the drain.
            if (_queue.Count >= WakeAtCalls)
                Wake();
            else if (Volatile.Read(ref _queued) > 0)
                ScheduleCheck();
        }
    }

    // Fast callers would fill the queue within one period.
    private const int WakeAtCalls = 1_000;

    // A request's tensors must fit in one array.
    private const long MaxCallBytes = 1L << 30;

    // Longer ids are not kept: they would take more memory than the call's tensors.
    private const int MaxIdLength = 200;

    [LoggerMessage(
        LogLevel.Warning,
        "The monitoring baseline of {Version} could not be read. Requests to this version are not monitored until the baseline is readable."
    )]
    private partial void LogNoProfile(Exception? error, ModelVersionId version);

    [LoggerMessage(LogLevel.Error, "A prediction request could not be recorded for monitoring.")]
    private partial void LogFailed(Exception error);
}
