using OrleansMl.Contracts.Serving;
using Polly;

namespace OrleansMl.Client.Serving.Resilience;

/// <summary>One call and the state shared by its possibly concurrent attempts.</summary>
internal sealed class ResilientCall(
    string model,
    InferenceRequest? request,
    InferenceCallOptions options,
    TimeSpan timeout,
    TimeSpan longestAttempt,
    TimeProvider time,
    CancellationToken caller
)
{
    /// <summary>The call's key in Polly's context.</summary>
    public static readonly ResiliencePropertyKey<ResilientCall> Key = new("oml.inference");

    private readonly long _started = time.GetTimestamp();
    private readonly Lock _gate = new();
    private readonly List<Uri> _tried = [];
    private readonly HashSet<Uri> _allTried = [];
    private string _lastFailure = "no endpoint was tried";
    private int _running;
    private int _tries;

    /// <summary>Gets the call from a Polly context.</summary>
    public static ResilientCall Of(ResilienceContext context) =>
        context.Properties.GetValue(Key, null!);

    public string Model { get; } = model;

    /// <summary>The request to run, or null if the call only gets the model's signature.</summary>
    public InferenceRequest? Request { get; } = request;

    public InferenceCallOptions Options { get; } = options;

    /// <summary>The caller's cancellation token, without timeouts.</summary>
    public CancellationToken Caller { get; } = caller;

    /// <summary>The timeout for all attempts.</summary>
    public TimeSpan Timeout { get; } = timeout;

    /// <summary>Whether the request has a sequence ID. Requests with a sequence ID are never hedged, because they change the model's state.</summary>
    public bool IsSequence { get; } = request?.Parameters.SequenceId is not null;

    /// <summary>
    /// Whether the call is safe to retry even if it was already executed. Stateless requests are always safe to retry. A request with a
    /// sequence ID is safe to retry only if the server can recognize the duplicate.
    /// </summary>
    public bool IsRepeatable { get; } =
        request?.Parameters.SequenceId is null || !string.IsNullOrEmpty(request.Id);

    public TimeSpan Elapsed => time.GetElapsedTime(_started);

    public TimeSpan Remaining => Timeout - Elapsed;

    /// <summary>The timeout for an attempt that starts now.</summary>
    public TimeSpan AttemptTimeout
    {
        get
        {
            var left = Remaining < longestAttempt ? Remaining : longestAttempt;
            return left > Least ? left : Least;
        }
    }

    /// <summary>The timeout sent to the server, in microseconds: the lesser of the remaining time and the request's own timeout.</summary>
    public long AttemptMicroseconds
    {
        get
        {
            var left = (long)AttemptTimeout.TotalMicroseconds;
            return Request?.Parameters.TimeoutMicroseconds is > 0 and var asked && asked < left
                ? asked
                : left;
        }
    }

    public int Tries => Volatile.Read(ref _tries);

    /// <summary>Whether an attempt is awaiting its response.</summary>
    public bool IsRunning => Volatile.Read(ref _running) > 0;

    /// <summary>The failure of the last failed attempt.</summary>
    public string LastFailure => Volatile.Read(ref _lastFailure);

    /// <summary>All endpoints tried, including in earlier rounds.</summary>
    public IReadOnlyCollection<Uri> Asked
    {
        get
        {
            lock (_gate)
                return [.. _allTried];
        }
    }

    // Polly rejects a zero timeout.
    private static TimeSpan Least { get; } = TimeSpan.FromMilliseconds(1);

    public EndpointHealth Begin(EndpointHealthTracker healths, IReadOnlyList<Uri> endpoints)
    {
        lock (_gate)
        {
            // Every endpoint was tried, so start over.
            if (_tried.Count >= endpoints.Count)
                _tried.Clear();
            var health = healths.Pick(endpoints, _tried);
            _tried.Add(health.Endpoint);
            _allTried.Add(health.Endpoint);
            _tries++;
            _running++;
            return health;
        }
    }

    public void End(string? failure)
    {
        Interlocked.Decrement(ref _running);
        if (failure is not null)
            Volatile.Write(ref _lastFailure, failure);
    }

    public override string ToString() =>
        Options.Reference is null ? $"'{Model}'" : $"'{Model}@{Options.Reference}'";
}
