using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Services.Monitoring;
using static System.FormattableString;

namespace OrleansMl.Retraining.Triggers;

/// <summary>Decides when a model has enough outcomes for a cycle of continuous training, and notifies the flows that wait for it. Thread-safe.</summary>
internal sealed partial class CycleTriggers(
    IFlowNotifier flows,
    TimeProvider time,
    ILogger<CycleTriggers> logger,
    IOutcomeRowStore store,
    IPredictionSamples samples
) : IOutcomeObserver
{
    // How often predictions that mature by time alone are counted during their waiting time.
    private const int ChecksPerWait = 100;

    // A cycle that left no trace in the state, as when the database failed, is started again after this time.
    private static readonly TimeSpan RepeatPeriod = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, Activity> _active = new();
    private readonly ConcurrentDictionary<string, Check> _checked = new();
    private readonly LeakChecks _leaks = new(store, samples);

    /// <summary>Notes that a model may have more rows to learn, now or after some time.</summary>
    public void Note(string model, RetrainingPolicy policy) =>
        _active[model] = new(policy, time.GetUtcNow());

    /// <summary>Notes stored predictions. They may get the default outcome, or show a leaked input before any outcome does.</summary>
    public void NotePredictions(string model, RetrainingPolicy policy, int version, int rows)
    {
        if (_leaks.Count(model, version, rows))
            NoteCycle(model, policy);
        else if (policy.DefaultOutcome is not null)
            Note(model, policy);
    }

    /// <summary>Notes that a cycle has ended or failed, which changes when the next one is due.</summary>
    public void NoteCycle(string model, RetrainingPolicy policy)
    {
        _checked.TryRemove(model, out _);
        Note(model, policy);
    }

    /// <summary>Counts the outcomes that have arrived or matured since the last cycle, including defaults.</summary>
    public async Task<long> CountAsync(
        string model,
        RetrainingPolicy policy,
        RetrainingState state,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await CountAsync(
            model,
            DueOutcomes.List(policy, state, time.GetUtcNow()),
            limit,
            cancellationToken
        );

    /// <summary>Counts the reported outcomes that wait for their predictions to mature, and do not count toward the next cycle.</summary>
    public async Task<long> CountWaitingAsync(
        string model,
        RetrainingPolicy policy,
        RetrainingState state,
        CancellationToken cancellationToken
    ) =>
        await CountAsync(
            model,
            DueOutcomes.ListWaiting(policy, state, time.GetUtcNow()),
            IOutcomeRowStore.MaxCounted,
            cancellationToken
        );

    /// <summary>Returns a name for the cycle that is due, which stays the same until it has collected the outcomes or failed; null if none is due.</summary>
    public async Task<string?> FindDueAsync(
        string model,
        RetrainingPolicy policy,
        CancellationToken cancellationToken
    ) =>
        await FindDueAsync(
            model,
            policy,
            await store.GetStateAsync(model, cancellationToken),
            cancellationToken
        );

    /// <summary>Notifies the flows of the noted models that are due. If a silo stops first, the next outcome or the flow's schedule does.</summary>
    public async Task NotifyAsync(CancellationToken cancellationToken)
    {
        foreach (var (model, activity) in _active)
        {
            var now = time.GetUtcNow();
            var last = _checked.GetValueOrDefault(model);
            if (last is not null && now < last.NextAt(activity))
                continue;

            try
            {
                var state = await store.GetStateAsync(model, cancellationToken);
                state = await _leaks.CheckIfDueAsync(model, state, cancellationToken);

                var cycle = await FindDueAsync(model, activity.Policy, state, cancellationToken);
                if (cycle is not null && cycle != last?.Cycle)
                    await flows.NotifyAsync(Notices.Outcomes(model), cancellationToken);

                var lag = state.Collecting.RetryAt is { } retry
                    ? retry - activity.At
                    : DueOutcomes.FindLag(activity.Policy, state);
                _checked[model] = new(now, cycle, lag);
                if (
                    now >= activity.At + lag
                    && _active.TryRemove(new(model, activity))
                    && cycle is null
                )
                    _checked.TryRemove(model, out _);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                LogFailed(error, model);
            }
        }
    }

    private async Task<long> CountAsync(
        string model,
        IEnumerable<PredictionRange> ranges,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var count = 0L;
        foreach (var range in ranges.TakeWhile(_ => count < limit))
            count += await store.CountAsync(model, range, (int)(limit - count), cancellationToken);
        return count;
    }

    private async Task<string?> FindDueAsync(
        string model,
        RetrainingPolicy policy,
        RetrainingState state,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var needed = Math.Min(state.CountNeeded(policy), IOutcomeRowStore.MaxCounted);
        var collecting = state.Collecting;
        var isDue = collecting.RetryAt is { } retry
            ? now >= retry
            : state.Leaks is { IsDue: true }
                || await CountAsync(model, policy, state, needed, cancellationToken) >= needed;
        if (!isDue)
            return null;

        var name = Invariant($"{state.CreatedAt?.ToUnixTimeMilliseconds():x}-{state.Cycles}");
        var periods = (long)((now - (collecting.RetryAt ?? collecting.At ?? now)) / RepeatPeriod);
        return collecting.Failures + periods > 0
            ? Invariant($"{name}-{collecting.Failures}-{periods}")
            : name;
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The new outcomes of model {Model} could not be counted for its continuous training; will retry."
    )]
    private partial void LogFailed(Exception error, string model);

    private sealed record Activity(RetrainingPolicy Policy, DateTimeOffset At);

    /// <param name="Lag">How long after an activity a cycle could become due.</param>
    private sealed record Check(DateTimeOffset At, string? Cycle, TimeSpan Lag)
    {
        // A new outcome counts at once, unless it must wait for the default's time anyway.
        public DateTimeOffset NextAt(Activity activity) =>
            activity.At >= At && activity.Policy.DefaultOutcome is null
                ? At
                : At + new[] { Lag / ChecksPerWait, RepeatPeriod }.Min();
    }
}
