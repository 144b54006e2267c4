using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Documents;

namespace OrleansMl.Silo.Operations;

/// <summary>Where and in how much detail this silo exports traces, metrics and logs.</summary>
internal sealed class TelemetryOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Telemetry";

    /// <summary>
    /// An OpenTelemetry collector's gRPC address, for example <c>http://127.0.0.1:4317</c>. By default, no telemetry is sent to a
    /// collector.
    /// </summary>
    public string? OtlpEndpoint { get; set; }

    /// <summary>Serves Prometheus metrics at <c>/metrics</c>. Default true.</summary>
    public bool Prometheus { get; set; } = true;

    /// <summary>
    /// Fraction of requests that are traced, from 0 to 1. If a request already carries a sampling decision from its caller, that decision
    /// is used instead. Default 0.05, because recording a trace costs more than computing a prediction.
    /// </summary>
    [Range(0, 1)]
    public double TraceRatio { get; set; } = 0.05;

    /// <summary>
    /// Resolution of the duration histograms, as the number of buckets per factor of ten (for example, from 1 ms to 10 ms). The value must
    /// be from 3 to 50. Each bucket adds one line to <c>/metrics</c> for every model version that was called. With the default of 50,
    /// percentiles of uniformly distributed durations are off by at most 5%. With 10 buckets instead of 50, the histograms take a fifth as
    /// many lines in <c>/metrics</c>, but percentiles may be off by 25%.
    /// </summary>
    [Range(3, 50)]
    public int BucketsPerDecade { get; set; } = DurationBuckets.PerDecade;

    /// <summary>
    /// Maximum number of time series for each per-model metric, 100 to 1,000,000. A metric has one series for each combination of model
    /// version and request outcome that has occurred since startup. Once the limit is reached, new combinations are all recorded in one
    /// series, which is labelled <c>otel_metric_overflow</c> and has no model name. Default 10,000.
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
