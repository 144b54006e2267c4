using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Services.Operations;
using static System.FormattableString;

namespace OrleansMl.Services.Monitoring;

/// <summary>Exports the live quality of the models whose monitor runs on this silo. Thread-safe.</summary>
internal sealed class QualityGauges : IDisposable
{
    private readonly Meter _meter = new(GrainTelemetry.Name);
    private readonly ConcurrentDictionary<string, Measurement<double>[]> _models = new(
        StringComparer.Ordinal
    );

    public QualityGauges() =>
        _meter.CreateObservableGauge(
            "oml.watch.quality",
            () => _models.Values.SelectMany(each => each),
            description: "Live metrics of a version's task over the retained windows, by model, version and metric"
        );

    /// <summary>Replaces a model's values. Those of single forecast steps are left out, because there can be hundreds.</summary>
    public void Set(string model, IEnumerable<(int Version, LiveMetric Metric)> metrics) =>
        _models[model] = [
            .. metrics
                .Where(each => !QualityText.IsOfStep(each.Metric.Name))
                .Select(each => new Measurement<double>(
                    each.Metric.Value,
                    GrainTelemetry.Tag("model", model),
                    GrainTelemetry.Tag("version", Invariant($"{each.Version}")),
                    GrainTelemetry.Tag("metric", each.Metric.Name)
                )),
        ];

    public void Remove(string model) => _models.TryRemove(model, out _);

    public void Dispose() => _meter.Dispose();
}
