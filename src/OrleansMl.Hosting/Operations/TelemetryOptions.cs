using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Documents;

namespace OrleansMl.Hosting.Operations;

/// <summary>Where and in how much detail this silo exports traces, metrics and logs.</summary>
internal sealed class TelemetryOptions : ICheckedOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "Telemetry";

    /// <summary>
    /// An OpenTelemetry collector's gRPC address, for example <c>http://127.0.0.1:4317</c>. By default, no telemetry is sent to a
    /// collector. If it needs credentials, set the environment variable <c>OTEL_EXPORTER_OTLP_HEADERS</c>.
    /// </summary>
    public string? OtlpEndpoint { get; set; }

    /// <summary>Serves Prometheus metrics at <c>/metrics</c>. Default true.</summary>
    public bool Prometheus { get; set; } = true;

    /// <summary>
    /// Fraction of requests that are traced, from 0 to 1. If the caller has already decided whether to trace a request, the silo follows
    /// that decision. Default 0.05, because recording a trace costs more than computing a prediction.
    /// </summary>
    [Range(0, 1)]
    public double TraceRatio { get; set; } = 0.05;

    /// <summary>
    /// Resolution of the latency histograms, from 3 to 50. The default of 50 means 50 buckets between 1 ms and 10 ms, another 50 between 10
    /// ms and 100 ms, and so on. More buckets give more accurate percentiles. The error is up to 5% with 50 buckets, and up to 25% with 10
    /// buckets. These figures assume evenly spread latencies. Fewer buckets keep <c>/metrics</c> shorter, because each bucket adds one line
    /// per model version in use.
    /// </summary>
    [Range(3, 50)]
    public int BucketsPerDecade { get; set; } = DurationBuckets.PerDecade;

    /// <summary>
    /// Maximum number of time series for each per-model metric, 100 to 1,000,000. Each combination of model version and request outcome
    /// gets its own series, which is kept until the silo restarts. Once the limit is reached, new combinations are all recorded in one
    /// series, which is labeled <c>otel_metric_overflow</c> and has no model name. Default 10,000.
    /// </summary>
    [Range(100, 1_000_000)]
    public int MaxModelSeries { get; set; } = 10_000;

    /// <summary>
    /// The log format: <c>json</c> (one line per event), <c>text</c> (human-readable) or <c>auto</c> (text on a terminal, otherwise JSON).
    /// Default <c>auto</c>.
    /// </summary>
    public string LogFormat { get; set; } = "auto";

    /// <inheritdoc/>
    public IEnumerable<string> Problems()
    {
        if (
            OtlpEndpoint is not null
            && !(
                Uri.TryCreate(OtlpEndpoint, UriKind.Absolute, out var uri)
                && uri.Scheme is "http" or "https"
            )
        )
            yield return $"{nameof(OtlpEndpoint)}: expected http://HOST:PORT, got '{OtlpEndpoint}'.";
        if (LogFormat is not ("auto" or "json" or "text"))
            yield return $"{nameof(LogFormat)}: expected auto, json or text, got '{LogFormat}'.";
    }
}
