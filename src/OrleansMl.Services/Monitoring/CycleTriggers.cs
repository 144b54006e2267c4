using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Retraining;
using static System.FormattableString;

namespace OrleansMl.Services.Monitoring;

/// <summary>Decides when a model has enough outcomes for a cycle of continuous training, and notifies the flows that wait for it. Thread-safe.</summary>
internal sealed partial class CycleTriggers(
    IFlowNotifier flows,
    TimeProvider time,
    ILogger<CycleTriggers> logger,
    IOutcomeRowStore? store = null
)
{
    // How often predictions that mature by time alone are counted during their waiting time.
    private const int ChecksPerWait = 100;

    private readonly ConcurrentDictionary<string, Activity> _active = new();
    private readonly ConcurrentDictionary<string, (DateTimeOffset At, string? Cycle)> _checked =
        new();

    /// <summary>Notes that a model may have more rows to learn, now or after its waiting time.</summary>
    public void Note(string model, RetrainingPolicy policy) =>
        _active[model] = new(policy, time.GetUtcNow());

    /// <summary>Counts the outcomes that a cycle would collect now, including defaults.</summary>
    public async Task<long> CountAsync(
        string model,
        RetrainingPolicy policy,
        long limit,
        CancellationToken cancellationToken
    )
    {
        var before = QualityPolicies.MatureBefore(policy, time.GetUtcNow());
        var most = (int)Math.Min(limit, IOutcomeRowStore.MaxCounted);
        var reported = await store!.CountAsync(
            model,
            before,
            hasOutcome: true,
            most,
            cancellationToken
        );
        var defaults = policy.DefaultOutcome is null
            ? 0
            : await store.CountAsync(model, before, hasOutcome: false, most, cancellationToken);
        return Math.Min(reported + defaults, most);
    }

    /// <summary>Returns a name for the cycle that is due, which stays the same until it has collected the outcomes; null if none is due.</summary>
    public async Task<string?> FindDueAsync(
        string model,
        RetrainingPolicy policy,
        CancellationToken cancellationToken
    )
    {
        var state = await store!.GetStateAsync(model, cancellationToken);
        var needed = Math.Min(
            state.OneClassOutcomes + state.CountNeeded(policy),
            IOutcomeRowStore.MaxCounted
        );
        return
            state.OneClassOutcomes < needed
            && await CountAsync(model, policy, needed, cancellationToken) >= needed
            ? Invariant($"{state.CreatedAt?.ToUnixTimeMilliseconds():x}-{state.Cycles}")
            : null;
    }

    /// <summary>Notifies the flows of the noted models that are due. If a silo stops first, the next outcome or the flow's schedule does.</summary>
    public async Task NotifyAsync(CancellationToken cancellationToken)
    {
        foreach (var (model, activity) in _active)
        {
            var now = time.GetUtcNow();
            var wait = activity.Policy.DefaultOutcome is null
                ? TimeSpan.Zero
                : QualityPolicies.WaitOf(activity.Policy);
            var last = _checked.GetValueOrDefault(model);
            if (now - last.At < wait / ChecksPerWait)
                continue;

            try
            {
                var cycle = await FindDueAsync(model, activity.Policy, cancellationToken);
                if (cycle is not null && cycle != last.Cycle)
                    await flows.NotifyAsync(Notices.Outcomes(model), cancellationToken);
                _checked[model] = (now, cycle);
                if (
                    now >= activity.At + wait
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

    [LoggerMessage(
        LogLevel.Warning,
        "The new outcomes of model {Model} could not be counted for its continuous training; will retry."
    )]
    private partial void LogFailed(Exception error, string model);

    private sealed record Activity(RetrainingPolicy Policy, DateTimeOffset At);
}
