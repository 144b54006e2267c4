using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Core.Operations;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Manual;

/// <summary>Finds the rows that a person should label next.</summary>
internal sealed class NextRows(
    LabelingWorkspaces workspaces,
    WorkspaceRows rows,
    LabelingVotes votes,
    TimeProvider time
)
{
    private static readonly TimeSpan OfferLifetime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MaxVoteWait = TimeSpan.FromSeconds(3);

    public async Task<LabelQueue> FindAsync(
        LabelingWorkspace workspace,
        LabelOrder order,
        int count,
        string annotator,
        CancellationToken cancellationToken
    )
    {
        if (!Enum.IsDefined(order))
            throw new InvalidInputException(
                $"The row order must be 'active', 'uncertainty', 'disagreement', 'diversity', 'random', 'test' or 'overlap', got {order}."
            );
        count = WorkspaceRows.QueueLimit(workspace, count);

        var notes = new List<string>();
        var conflicts = await GetConflictsAsync(workspace, order, notes, cancellationToken);
        var chosen = await workspace.Turns.RunAsync(
            async () =>
            {
                var labels = await workspaces.ReadLabelsAsync(workspace, cancellationToken);
                var choice = new AnnotatorRowChoice(
                    labels,
                    annotator,
                    Busy(workspace, annotator),
                    count
                );
                var entries = await ChooseAsync(
                    workspace,
                    choice,
                    order,
                    conflicts,
                    cancellationToken
                );
                workspace.Offers[annotator] = (time.GetUtcNow(), [.. entries.Select(e => e.Entry)]);
                notes.AddRange(choice.Notes);
                return entries;
            },
            cancellationToken
        );
        return await rows.ShowAsync(workspace, chosen, cancellationToken) with { Notes = notes };
    }

    private async Task<List<(int Entry, string Reason)>> ChooseAsync(
        LabelingWorkspace workspace,
        AnnotatorRowChoice choice,
        LabelOrder order,
        int[] conflicts,
        CancellationToken cancellationToken
    )
    {
        if (order is not (LabelOrder.Active or LabelOrder.Uncertainty or LabelOrder.Diversity))
            return await DedicatedThread.RunAsync(
                () => choice.Choose(order, conflicts),
                cancellationToken
            );

        var plan = await DedicatedThread.RunAsync(
            () => choice.PlanSample(workspace.Sample, WorkspaceRows.SampleLimit(workspace)),
            cancellationToken
        );
        if (plan is [])
            return await ChooseAsync(workspace, choice, LabelOrder.Test, [], cancellationToken);
        if (plan is not null)
            workspace.Sample = await rows.SampleAsync(workspace, plan, cancellationToken);

        return await DedicatedThread.RunAsync(
            () => choice.Choose(order, conflicts, workspace.Sample!),
            cancellationToken
        );
    }

    private HashSet<int> Busy(LabelingWorkspace workspace, string annotator)
    {
        foreach (var (person, offer) in workspace.Offers)
            if (person == annotator || time.GetUtcNow() - offer.At > OfferLifetime)
                workspace.Offers.Remove(person);
        return [.. workspace.Offers.Values.SelectMany(offer => offer.Entries)];
    }

    // A slow or broken function must not keep people from labeling in the default order.
    private async Task<int[]> GetConflictsAsync(
        LabelingWorkspace workspace,
        LabelOrder order,
        List<string> notes,
        CancellationToken cancellationToken
    )
    {
        if (order is not (LabelOrder.Active or LabelOrder.Disagreement))
            return [];
        if (workspace.Resolved.Functions.Count is var functions and < 2)
            return order is LabelOrder.Active
                ? []
                : throw new InvalidInputException(
                    $"Ordering rows by 'disagreement' needs at least 2 labeling functions, but the labeling '{workspace.Labeling.Name}' has {functions} function(s). Add functions, or use the order 'active'."
                );

        var (ranking, isNew) = await workspace.Turns.RunAsync(
            () => Task.FromResult(StartRanking(workspace)),
            cancellationToken
        );
        if (order is LabelOrder.Disagreement)
            return await ranking.WaitAsync(cancellationToken);

        try
        {
            var wait = isNew ? MaxVoteWait : TimeSpan.Zero;
            return await ranking.WaitAsync(wait, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            notes.Add(
                "The labeling functions are still running, so these rows were chosen without checking where the functions disagree."
            );
        }
        catch (Exception error) when (ranking.IsFaulted)
        {
            notes.Add($"The functions' conflicts were not considered: {error.Message}");
        }
        return [];
    }

    private (Task<int[]> Ranking, bool IsNew) StartRanking(LabelingWorkspace workspace)
    {
        if (workspace.Conflicts is { IsFaulted: false } started)
            return (started, false);

        var ranking = Task.Run(() => RankAsync(workspace));
        workspace.Conflicts = ranking;
        return (ranking, true);
    }

    private async Task<int[]> RankAsync(LabelingWorkspace workspace)
    {
        var functions = await votes.GetAsync(workspace.Resolved, null, CancellationToken.None);
        return await DedicatedThread.RunAsync(
            () =>
                VoteConflicts.Rank(
                    workspace.Index,
                    [.. functions.Select(function => function.Votes)],
                    workspace.Labeling.Classes.Count
                ),
            CancellationToken.None
        );
    }
}
