using System.Diagnostics;

namespace OrleansMl.Client;

/// <summary>The names under which the client publishes traces and metrics, for OpenTelemetry's <c>AddSource</c> and <c>AddMeter</c>.</summary>
public static class OrleansMlTelemetry
{
    /// <summary>The name of the client's activity source, which emits one span per call. A call's span covers all of its attempts.</summary>
    public const string ActivitySourceName = "OrleansMl.Client";

    /// <summary>The name of the meter that reports prediction latency, retries, hedges and circuit breakers.</summary>
    public const string MeterName = "OrleansMl.Client";

    internal static ActivitySource Source { get; } = new(ActivitySourceName);

    /// <summary>Completes a span with the outcome <c>ok</c>, <c>cancelled</c> or an error code.</summary>
    internal static void SetOutcome(Activity? span, string outcome, int attempts)
    {
        span?.SetTag("oml.attempts", attempts);
        if (outcome != "ok")
            span?.SetTag("error.type", outcome).SetStatus(ActivityStatusCode.Error);
    }
}
