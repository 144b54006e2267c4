using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>Records prediction latency and errors per model, as the callers of every entry point see them.</summary>
public sealed class PredictionMetrics(IMeterFactory meters, TimeProvider time)
{
    private const int MaxCached = 4096;
    private static readonly string[] Outcomes =
    [
        .. Enum.GetNames<CallOutcome>().Select(name => name.ToLowerInvariant()),
    ];

    // Deployed alerts and dashboards select the metric by the names that it got when only the gateway recorded it.
    private readonly Histogram<double> _duration = meters
        .Create("OrleansMl.Gateway")
        .CreateHistogram<double>(
            "oml.gateway.inference.duration",
            "s",
            "Prediction latency, from the request's arrival to the end of the response, by model, version and outcome."
        );

    // Cached tags per version, one set for each outcome.
    private readonly ConcurrentDictionary<ModelVersionId, KeyValuePair<string, object?>[][]> _tags =
        new();

    /// <summary>Whether the instrument has a listener.</summary>
    public bool IsOn => _duration.Enabled;

    /// <summary>Returns the current timestamp minus the given interval.</summary>
    public long Start(TimeSpan ago = default) =>
        time.GetTimestamp() - (long)(ago.TotalSeconds * time.TimestampFrequency);

    /// <summary>Records a completed request, unless it never reached a version.</summary>
    public void Record(ServedCall call)
    {
        if (call.Version is not { } version)
            return;
        var sent = call.Socket?.SentAt ?? 0;
        // If the caller disconnected, nothing was sent.
        Record(
            version,
            call.Started,
            sent > call.Started ? sent : time.GetTimestamp(),
            call.Outcome
        );
    }

    /// <summary>Marks the end of a prediction. A <see cref="ServedCall"/> is recorded when its response is sent, and any other call now.</summary>
    /// <param name="started">The timestamp at which the prediction started.</param>
    /// <param name="error">The failure, or null on success.</param>
    internal void End(
        in InferenceRoute route,
        long started,
        Exception? error,
        CancellationToken cancellationToken
    )
    {
        // A batch gives way to online requests, and is retried.
        if (route.Call.IsBatch && error is OverloadedException)
            return;

        var outcome = error switch
        {
            null => route.Call.IsBatch ? CallOutcome.Batch : CallOutcome.Success,
            OperationCanceledException when cancellationToken.IsCancellationRequested =>
                CallOutcome.Cancelled,
            InvalidInputException
            or NotFoundException
            or ConflictException
            or AccessRefusedException => CallOutcome.Invalid,
            _ => CallOutcome.Error,
        };
        if (route.Served is { } call)
            call.End(route.Version, outcome);
        else
            Record(route.Version, started, time.GetTimestamp(), outcome);
    }

    private void Record(ModelVersionId version, long started, long ended, CallOutcome outcome)
    {
        if (!_tags.TryGetValue(version, out var tags))
        {
            if (_tags.Count >= MaxCached)
                _tags.Clear();
            tags = [.. Outcomes.Select(name => Tags(version, name))];
            _tags[version] = tags;
        }
        _duration.Record(time.GetElapsedTime(started, ended).TotalSeconds, tags[(int)outcome]);
    }

    private static KeyValuePair<string, object?>[] Tags(ModelVersionId version, string outcome) =>
        [new("model", version.Name), new("version", version.Version), new("outcome", outcome)];
}
