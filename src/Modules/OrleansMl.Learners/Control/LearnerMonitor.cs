using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Learners.Ranges;
using OrleansMl.Services.Operations;

namespace OrleansMl.Learners.Control;

/// <summary>
/// Reports the errors of a partition's recent events as metrics, and to the quality monitoring of the shared model. Not thread-safe.
/// </summary>
/// <param name="from">The position of the first event that no earlier version has counted.</param>
internal sealed partial class LearnerMonitor(
    ConsumerGroupSnapshot group,
    SharedModel model,
    long from,
    RangeServices services
)
{
    // An older event is history that the learner catches up on, and says nothing about what callers get now.
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);

    private static readonly Meter Meter = new(GrainTelemetry.Name);
    private static readonly Counter<long> Events = Meter.CreateCounter<long>(
        "oml.learner.events",
        description: "Recent events that a learner scored before it learned them"
    );
    private static readonly Counter<double> Losses = Meter.CreateCounter<double>(
        "oml.learner.loss",
        description: "Summed squared error or log loss of those events, with the keys' corrections"
    );
    private static readonly Counter<double> SharedLosses = Meter.CreateCounter<double>(
        "oml.learner.shared_loss",
        description: "Summed squared error or log loss of those events, without the keys' corrections"
    );

    private readonly ILogger _logger = services.Logger;
    private readonly KeyValuePair<string, object?>[] _tags =
    [
        new("topic", group.Topic),
        new("learner", group.Group),
        new("model", model.Version.Name),
    ];
    private ServingPolicy? _policy;
    private MetricSums _sums = new();
    private long _lastWindow;

    /// <summary>Whether events wait for <see cref="StoreAsync"/>.</summary>
    public bool HasUnstored => _sums.Rows > 0;

    /// <summary>Counts the events of a batch that were learned.</summary>
    public void Add(EventBatch batch, ServingPolicy? policy)
    {
        var isMonitored = policy?.Watch?.Quality is not null && model.Output.IsFirst;
        if (isMonitored)
            _policy = policy;

        var metric = model.Output.Metric;
        var oldest = services.Time.GetUtcNow() - MaxAge;
        var events = 0;
        var losses = 0.0;
        var sharedLosses = 0.0;
        foreach (var item in batch.Items)
        {
            if (
                item is not { Predicted: { } predicted, Row.Actual: { } actual }
                || item.Event.Position < from
                || item.Event.PublishedAt < oldest
            )
                continue;

            events++;
            losses += metric.LossOf(actual, predicted);
            sharedLosses += metric.LossOf(actual, item.Shared);
            if (isMonitored && model.Output.Score(predicted, actual) is { } row)
                metric.Evaluator.Add(_sums, row);
        }

        Events.Add(events, _tags);
        Losses.Add(losses, _tags);
        SharedLosses.Add(sharedLosses, _tags);
    }

    /// <summary>Adds the events to the current quality window. Call it after their checkpoint, so that no replay counts them again.</summary>
    public async Task StoreAsync(CancellationToken cancellationToken)
    {
        if (!HasUnstored)
            return;

        var quality = _policy!.Watch!.Quality!;
        var name = model.Version.Name;
        var now = services.Time.GetUtcNow();
        var window = new QualityWindow(
            model.Version.Version,
            group.Learner!.Version,
            QualityClock.Begin(quality, now),
            quality.WindowSeconds,
            _sums
        );
        try
        {
            await services.Quality.CountAsync(name, window, cancellationToken);
            _sums = new();
            await services.Grains.GetGrain<IModelWatchGrain>(name).OutcomesAsync(cancellationToken);

            // Otherwise only stored predictions expire old windows, and a learner may have none.
            if (window.Begin != _lastWindow)
            {
                await services.Quality.ForgetAsync(
                    name,
                    DateTimeOffset.UnixEpoch,
                    quality.MaxPredictions,
                    QualityClock.Oldest(quality, now),
                    cancellationToken
                );
                await services.Quality.ForgetByPredictionAsync(
                    name,
                    QualityClock.OldestByPrediction(_policy, quality, now),
                    cancellationToken
                );
            }
            _lastWindow = window.Begin;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(error, group.Group, name);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Learner {Learner} could not report its events to the monitoring of model {Model}; will retry with the next events."
    )]
    private partial void LogFailed(Exception error, string learner, string model);
}
