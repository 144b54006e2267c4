using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving;

/// <summary>Records prediction latency as seen by callers.</summary>
internal sealed class ServingMetrics(IMeterFactory meters, TimeProvider time)
{
    private const int MaxCached = 4096;
    private static readonly string[] Outcomes =
    [
        .. Enum.GetNames<CallOutcome>().Select(name => name.ToLowerInvariant()),
    ];

    private readonly Histogram<double> _duration = meters
        .Create(GatewayMeter.Name)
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

    /// <summary>Marks the end of inference. A message of a streaming request is recorded now; other requests are recorded when the response is sent.</summary>
    /// <param name="started">The timestamp at which inference started.</param>
    /// <param name="error">The failure, or null on success.</param>
    public void End(HttpContext context, ModelVersionId version, long started, Exception? error)
    {
        if (!_duration.Enabled)
            return;
        var outcome = OutcomeOf(context, error);
        if (context.Feature<ServedCall>() is { } call)
            call.End(version, outcome);
        else
            Record(version, started, time.GetTimestamp(), outcome);
    }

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

    private void Record(ModelVersionId version, long started, long ended, CallOutcome outcome)
    {
        if (!_tags.TryGetValue(version, out var tags))
        {
            if (_tags.Count >= MaxCached)
                _tags.Clear();
            _tags[version] = tags = [.. Outcomes.Select(name => Tags(version, name))];
        }
        _duration.Record(time.GetElapsedTime(started, ended).TotalSeconds, tags[(int)outcome]);
    }

    private static CallOutcome OutcomeOf(HttpContext context, Exception? error) =>
        error switch
        {
            null => CallOutcome.Success,
            OperationCanceledException when context.RequestAborted.IsCancellationRequested =>
                CallOutcome.Cancelled,
            InvalidInputException => CallOutcome.Invalid,
            _ when ErrorResult.Of(error).Status
                    is < 500
                        and not StatusCodes.Status429TooManyRequests => CallOutcome.Invalid,
            _ => CallOutcome.Error,
        };

    private static KeyValuePair<string, object?>[] Tags(ModelVersionId version, string outcome) =>
        [new("model", version.Name), new("version", version.Version), new("outcome", outcome)];
}
