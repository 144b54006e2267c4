using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Retraining.Steps;

namespace OrleansMl.Retraining.Reporting;

/// <summary>
/// Reads a loop's events from its flow and its model, which remember the recent ones, and archives them before a cycle prunes either. No
/// step reports an event, so a crash loses none, and an edited flow or a person's rollback counts too.
/// </summary>
internal sealed class LoopEvents(IGrainFactory grains, ILoopHistory history)
{
    /// <param name="pruned">The versions that are about to be deleted. Any other may still be promoted.</param>
    public async Task ArchiveAsync(
        ModelSnapshot model,
        IEnumerable<CycleVersion> pruned,
        CancellationToken cancellationToken
    ) =>
        await history.RecordAsync(
            model.Name,
            await ReadRecentAsync(model, pruned, cancellationToken),
            cancellationToken
        );

    /// <summary>Counts the events of a period by their kind.</summary>
    public async Task<Dictionary<LoopEventKind, int>> CountAsync(
        ModelSnapshot model,
        RetrainingState state,
        DateTimeOffset since,
        DateTimeOffset until,
        CancellationToken cancellationToken
    )
    {
        // The archive is read last, so that it has what was pruned meanwhile.
        var recent = await ReadRecentAsync(model, state.Versions, cancellationToken);
        return recent
            .Where(each =>
                each.At >= since.ToUnixTimeMilliseconds()
                && each.At < until.ToUnixTimeMilliseconds()
            )
            .Union(await history.ReadAsync(model.Name, since, until, cancellationToken))
            .CountBy(each => each.Kind)
            .ToDictionary();
    }

    private async Task<List<LoopEvent>> ReadRecentAsync(
        ModelSnapshot model,
        IEnumerable<CycleVersion> versions,
        CancellationToken cancellationToken
    )
    {
        var flow = await grains
            .GetGrain<IFlowGrain>(RetrainingNames.Flow(model.Name))
            .GetAsync(cancellationToken);
        var firings = (flow?.Firings ?? []).Where(firing => firing.Job is not null).ToList();
        List<LoopEvent> events =
        [
            .. from firing in firings
            where firing.Succeeded is not null
            select new LoopEvent(
                firing.Succeeded is true ? LoopEventKind.Cycle : LoopEventKind.FailedCycle,
                firing.At.ToUnixTimeMilliseconds(),
                unchecked((long)KeyHash.Of(firing.Job!))
            ),
            .. from move in model.History
            where move is { Alias: Cycles.Champion, From: not null, To: not null }
            where move.To != move.From
            select new LoopEvent(
                move.To > move.From ? LoopEventKind.Promotion : LoopEventKind.Rollback,
                move.At.ToUnixTimeMilliseconds(),
                move.To!.Value
            ),
        ];

        var running = firings.Find(firing => firing.Job == flow!.Run && firing.Succeeded is null);
        foreach (var version in versions.Where(IsRejected))
        {
            if (
                await grains
                    .GetGrain<IModelGrain>(model.Name)
                    .GetVersionAsync(version.Version, cancellationToken) is
                { } found
            )
                events.Add(
                    new(
                        LoopEventKind.Rejection,
                        found.CreatedAt.ToUnixTimeMilliseconds(),
                        version.Version
                    )
                );
        }

        return events;

        bool IsRejected(CycleVersion version) =>
            model.StageOf(version.Version) is VersionStage.Experiment
            && !version.Run.EndsWith(UpdateStep.BasisSuffix, StringComparison.Ordinal)
            && (
                running is null
                || !version.Run.StartsWith($"{running.Job}.", StringComparison.Ordinal)
            );
    }
}
