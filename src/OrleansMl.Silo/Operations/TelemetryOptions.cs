using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Documents;

namespace OrleansMl.Silo.Operations;

/// <summary>Where and in how much detail this silo exports traces, metrics and logs.</summary>
internal sealed class TelemetryOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Telemetry";

    /// <summary>An OpenTelemetry collector's gRPC address, for example <c>http://127.0.0.1:4317</c>. By default, nothing is sent.</summary>
    public string? OtlpEndpoint { get; set; }

    /// <summary>Serves Prometheus metrics at <c>/metrics</c>. Default true.</summary>
    public bool Prometheus { get; set; } = true;

    /// <summary>
    /// Fraction of requests traced when the caller made no sampling decision, 0 to 1. Default 0.05, since a trace costs more than a
    /// prediction.
    /// </summary>
    [Range(0, 1)]
    public double TraceRatio { get; set; } = 0.05;

    /// <summary>
    /// Number of histogram buckets for each factor of ten, 3 to 50. Each bucket adds one line to <c>/metrics</c> for every model version
    /// that was called. With the default of 50, percentiles of uniformly distributed durations are off by at most 5%. A value of 10 needs a
    /// fifth of the lines, but percentiles may be off by 25%.
    /// </summary>
    [Range(3, 50)]
    public int BucketsPerDecade { get; set; } = DurationBuckets.PerDecade;

    /// <summary>
    /// Maximum time series of each per-model metric, 100 to 1,000,000. Every combination of model version and outcome since startup uses
    /// one series. Beyond the limit, measurements go to one series that names no model and is labelled <c>otel_metric_overflow</c>. Default
    /// 10,000.
    /// </summary>
    [Range(100, 1_000_000)]
    public int MaxModelSeries { get; set; } = 10_000;

    /// <summary><c>json</c> (one line per event), <c>text</c> (human-readable), or <c>auto</c> (text on a terminal). Default <c>auto</c>.</summary>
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
