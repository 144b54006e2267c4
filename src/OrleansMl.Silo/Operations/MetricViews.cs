using System.Diagnostics.Metrics;
using OpenTelemetry.Metrics;
using OrleansMl.Contracts.Operations;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Operations;

/// <summary>Sets each metric's buckets and series limit. The exporters' default buckets suit milliseconds, but most of our metrics are in seconds.</summary>
internal sealed class MetricViews(TelemetryOptions options)
{
    // The frameworks' durations have many series each. These buckets are accurate to 25% and need a sixth of the lines.
    private const int CoarsePerDecade = 5;

    // OpenTelemetry allocates a metric's series in advance, 180 KB for its default of 2,000, and the frameworks have over 100 metrics.
    private const int FrameworkSeries = 300;

    /// <summary>The prefixes of the frameworks' metrics that have series per route or per silo, and so keep the default limit.</summary>
    private static readonly string[] WithManySeries =
    [
        "aspnetcore.components.",
        "http.server.",
        "orleans-messaging-pings-",
        "orleans-messaging-received-messages-size",
        "orleans-messaging-sent-messages-size",
    ];

    // Per-model durations start at 10 µs, because no network request is faster.
    private readonly double[] _requests = DurationBuckets.Between(-5, 2, options.BucketsPerDecade);
    private readonly double[] _seconds = DurationBuckets.Between(-6, 4, options.BucketsPerDecade);
    private readonly double[] _coarseSeconds = DurationBuckets.Between(-5, 3, CoarsePerDecade);
    private readonly double[] _coarseMilliseconds = DurationBuckets.Between(-2, 6, CoarsePerDecade);

    /// <summary>Returns the configuration of an instrument's stream.</summary>
    public MetricStreamConfiguration Of(Instrument instrument)
    {
        var isOurs = instrument.Meter.Name.StartsWith("OrleansMl.", StringComparison.Ordinal);
        int? series = isOurs || HasManySeries(instrument) ? null : FrameworkSeries;

        return instrument switch
        {
            // Every request would update these, and the request duration and the serving metrics already tell the same.
            { Name: "http.server.active_requests" or "aspnetcore.routing.match_attempts" } =>
                MetricStreamConfiguration.Drop,
            { Name: "oml.gateway.inference.duration" } => Buckets(
                _requests,
                options.MaxModelSeries
            ),
            { Name: "oml.serving.batch.closed" or "oml.serving.batch.size" } =>
                new MetricStreamConfiguration { CardinalityLimit = options.MaxModelSeries },
            Histogram<double> { Unit: "s" } => Buckets(isOurs ? _seconds : _coarseSeconds, series),
            Histogram<double> { Unit: "ms" } or Histogram<long> { Unit: "ms" } => Buckets(
                _coarseMilliseconds,
                series
            ),
            _ => new MetricStreamConfiguration { CardinalityLimit = series },
        };
    }

    private static bool HasManySeries(Instrument instrument) =>
        Array.Exists(WithManySeries, prefix =>
            instrument.Name.StartsWith(prefix, StringComparison.Ordinal)
        );

    private static ExplicitBucketHistogramConfiguration Buckets(double[] bounds, int? series) =>
        new()
        {
            Boundaries = bounds,
            CardinalityLimit = series,
            RecordMinMax = false,
        };
}
