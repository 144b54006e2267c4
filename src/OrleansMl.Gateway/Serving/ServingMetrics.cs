using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving;

/// <summary>How long callers wait for models' answers.</summary>
internal sealed class ServingMetrics(IMeterFactory meters, TimeProvider time)
{
    private const int MaxRemembered = 4096;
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

    // The tags of a version, made once: one set for each outcome.
    private readonly ConcurrentDictionary<ModelVersionId, KeyValuePair<string, object?>[][]> _tags =
        new();

    /// <summary>Whether anybody listens.</summary>
    public bool IsOn => _duration.Enabled;

    /// <summary>The clock's timestamp of what began now, or so long ago.</summary>
    public long Start(TimeSpan ago = default) =>
        time.GetTimestamp() - (long)(ago.TotalSeconds * time.TimestampFrequency);

    /// <summary>A version's run is over. What is one of many messages of its request is counted now, anything else when it is answered.</summary>
    /// <param name="context">The request.</param>
    /// <param name="version">The version that ran.</param>
    /// <param name="started">When the run began.</param>
    /// <param name="error">What went wrong; null: nothing.</param>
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

    /// <summary>A request is answered. One that never came to a version is none's.</summary>
    public void Record(ServedCall call)
    {
        if (call.Version is not { } version)
            return;
        var sent = call.Socket?.SentAt ?? 0;
        // Nothing was sent for one whose caller is gone.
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
            if (_tags.Count >= MaxRemembered)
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
