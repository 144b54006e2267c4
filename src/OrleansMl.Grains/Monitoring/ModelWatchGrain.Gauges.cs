using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Monitoring;

internal sealed partial class ModelWatchGrain
{
    private IReadOnlyList<WatchedQuality> _exported = [];

    // The quality window in which _exported was read; null if outcomes have arrived since.
    private long? _exportedIn;

    private async Task ExportQualityAsync(RouteSnapshot route, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        if (QualityPolicies.Of(route.Serving.Policy) is not { } policy)
        {
            _exported = [];
            _exportedIn = null;
        }
        else if (_exportedIn != QualityClock.Begin(policy, now))
        {
            _exported = await outcomes.ReadAsync(
                Model,
                policy,
                route.Model.Aliases,
                now,
                cancellationToken
            );
            _exportedIn = QualityClock.Begin(policy, now);
        }

        // The flagged fraction of all rows comes first, and so replaces that of the labeled ones.
        var metrics = _exported
            .Where(quality => quality.Version is not null)
            .SelectMany(quality =>
                quality.Total.TaskMetrics.Select(metric =>
                    (Version: quality.Version!.Value, Metric: metric)
                )
            );
        gauges.Set(
            Model,
            ListAnomalyRates().Concat(metrics).DistinctBy(each => (each.Version, each.Metric.Name))
        );
    }

    private IEnumerable<(int Version, LiveMetric Metric)> ListAnomalyRates()
    {
        foreach (var (version, open) in _open)
        {
            if (
                open.Profile.Features.Any(feature => feature.IsAnomalyFlag)
                && WatchCounts.Sum([
                    .. Find(version, open.Profile.Key)?.Closed ?? [],
                    .. open.Through(long.MaxValue),
                ])
                    is { } counts
                && WatchMeasures.AnomalyRate(open.Profile, counts) is { } rate
            )
                yield return (
                    version,
                    new LiveMetric { Name = MetricNames.AnomalyRate, Value = rate }
                );
        }
    }
}
