using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Services.Monitoring;

/// <summary>Deletes old and surplus predictions of the models that this silo writes, without delaying those writes.</summary>
internal sealed partial class PredictionRetention(
    IQualityStore store,
    IOutcomeRowStore? outcomeRows,
    TimeProvider time,
    ILogger logger
)
{
    // At high rates, a whole period would exceed the number to keep by far.
    private const int RowsPerCleanup = 200_000;
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, (DateTimeOffset At, int RowsSince)> _cleanups =
        new();
    private readonly ConcurrentDictionary<string, ServingPolicy> _due = new();

    /// <summary>Counts stored rows, and schedules a cleanup if one is due. A model has one writer at a time.</summary>
    public void Count(string model, ServingPolicy policy, int rows)
    {
        var now = time.GetUtcNow();
        var last = _cleanups.GetValueOrDefault(model);
        var isDue = now - last.At >= Period || last.RowsSince + rows >= RowsPerCleanup;
        _cleanups[model] = isDue ? (now, 0) : (last.At, last.RowsSince + rows);
        if (isDue)
            _due[model] = policy;
    }

    public async Task CleanUpAsync(CancellationToken cancellationToken)
    {
        foreach (var model in _due.Keys)
        {
            if (
                !_due.TryRemove(model, out var policy)
                || QualityPolicies.Of(policy) is not { } quality
            )
                continue;

            var now = time.GetUtcNow();
            try
            {
                var expired = now - QualityPolicies.GroundTruthPeriodOf(policy);

                // A prediction that is to get a default outcome stays until a cycle has given it one.
                if (
                    outcomeRows is not null
                    && policy.Retraining is { IsStopped: true } or { DefaultOutcome: null }
                )
                {
                    var state = await outcomeRows.GetStateAsync(model, cancellationToken);
                    await outcomeRows.ForgetUnreportedAsync(
                        model,
                        policy.Retraining.IsStopped ? expired : state.Collecting.KeepYoung(expired),
                        cancellationToken
                    );
                }

                await store.ForgetAsync(
                    model,
                    now - ExplainablePeriod.Of(policy),
                    QualityPolicies.RetrainingOf(policy) is null
                        ? quality.MaxPredictions
                        : int.MaxValue,
                    QualityClock.Oldest(quality, now),
                    cancellationToken
                );
                await store.ForgetByPredictionAsync(
                    model,
                    QualityClock.OldestByPrediction(policy, quality, now),
                    cancellationToken
                );
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                LogFailed(error, model);
            }
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Old predictions of model {Model} could not be deleted; the next cleanup will delete them."
    )]
    private partial void LogFailed(Exception error, string model);
}
