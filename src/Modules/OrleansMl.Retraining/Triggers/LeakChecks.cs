using System.Collections.Concurrent;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Outcomes.Leaks;

namespace OrleansMl.Retraining.Triggers;

/// <summary>Shows a model's <see cref="LeakWatch"/> its stored predictions, ever less often as a version serves more. Thread-safe.</summary>
internal sealed class LeakChecks(IOutcomeRowStore store, IPredictionSamples samples)
{
    private const double Growth = 1.25;

    private readonly ConcurrentDictionary<string, Progress> _progress = new();

    /// <summary>Counts the predictions that this silo has stored, and returns whether they call for a check. A model has one writer at a time.</summary>
    public bool Count(string model, int version, int rows)
    {
        var last = _progress.GetValueOrDefault(model);
        if (version > last.Version)
            last = new(version, Rows: 0, CheckedAt: 0, last.IsDue);

        var next = last with { Rows = last.Rows + rows };
        var isDue =
            next.Rows
            >= Math.Max(last.CheckedAt + SuspectInput.MinRequests, Growth * last.CheckedAt);
        _progress[model] = isDue ? next with { CheckedAt = next.Rows, IsDue = true } : next;
        return isDue;
    }

    /// <summary>Returns the state after the check that <see cref="Count"/> has called for, if there is one.</summary>
    public Task<RetrainingState> CheckIfDueAsync(
        string model,
        RetrainingState state,
        CancellationToken cancellationToken
    ) =>
        _progress.GetValueOrDefault(model) is { IsDue: true } due
        && _progress.TryUpdate(model, due with { IsDue = false }, due)
            ? CheckAsync(model, state, cancellationToken)
            : Task.FromResult(state);

    /// <summary>Returns the state with the predictions so far.</summary>
    public async Task<RetrainingState> CheckAsync(
        string model,
        RetrainingState state,
        CancellationToken cancellationToken
    )
    {
        if (state.Leaks is not { Suspects.Count: > 0 } watch)
            return state;

        var rows = await samples.ReadYoungAsync(
            model,
            watch.Until,
            LeakWatch.RowsAtOnce,
            cancellationToken
        );
        return await store.ChangeStateAsync(
            model,
            current => current with { Leaks = current.Leaks?.Add(rows, current.Schema.Version) },
            cancellationToken
        );
    }

    private readonly record struct Progress(int Version, long Rows, long CheckedAt, bool IsDue);
}
