using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;

namespace OrleansMl.Grains.Flows;

/// <summary>What flows run for beside the clock: asks each thing what is new, and has the flow told when there may be something.</summary>
internal sealed class FlowCauses(IGrainFactory grains)
{
    /// <summary>What is there now, of things that the flow hasn't seen before: no cause.</summary>
    public async Task<IReadOnlyDictionary<string, string>> SeeAsync(
        FlowPlan plan,
        IReadOnlyDictionary<string, string> seen,
        CancellationToken cancellationToken
    )
    {
        var now = new Dictionary<string, string>();
        foreach (var trigger in plan.Document.Triggers)
            now[trigger.Subject] =
                seen.GetValueOrDefault(trigger.Subject)
                ?? (await FindAsync(trigger, "", cancellationToken))?.Seen
                ?? "";
        return now;
    }

    /// <summary>Something new, by its name, with what is seen then; null: nothing.</summary>
    public async Task<(string Cause, IReadOnlyDictionary<string, string> Seen)?> FindAsync(
        FlowPlan plan,
        IReadOnlyDictionary<string, string> seen,
        CancellationToken cancellationToken
    )
    {
        foreach (var trigger in plan.Document.Triggers)
        {
            var before = seen.GetValueOrDefault(trigger.Subject, "");
            if (await FindAsync(trigger, before, cancellationToken) is var (cause, now))
                return (cause, new Dictionary<string, string>(seen) { [trigger.Subject] = now });
        }
        return null;
    }

    /// <summary>The versions of a dataset that a flow is to run for after the fact.</summary>
    public async Task<List<(string Cause, DateTimeOffset Due)>> ListAsync(
        string dataset,
        FlowBackfill backfill,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var there =
            await grains.GetGrain<IDatasetGrain>(dataset).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Dataset '{dataset}' was not found.");
        var blocked = there
            .Verdicts.Where(verdict => verdict.IsBlocked)
            .Select(verdict => verdict.Version)
            .ToHashSet();
        return
        [
            .. there
                .Versions.Where(version =>
                    version >= backfill.FirstVersion
                    && version <= (backfill.LastVersion ?? int.MaxValue)
                    && !blocked.Contains(version)
                )
                .Select(version => ($"{Notices.Data(dataset)}@{version}", now)),
        ];
    }

    /// <summary>Refuses a flow that its own end would begin again, for ever.</summary>
    /// <exception cref="InvalidInputException">It waits for itself, or for a flow that waits for it.</exception>
    public async Task RequireNoCircleAsync(
        string flow,
        FlowPlan plan,
        CancellationToken cancellationToken
    )
    {
        HashSet<string> seen = [];
        Queue<(string Way, FlowPlan Plan)> next = new([(flow, plan)]);
        while (next.TryDequeue(out var one))
        {
            foreach (
                var before in one
                    .Plan.Document.Triggers.Select(trigger => trigger.Flow)
                    .OfType<string>()
            )
            {
                if (before == flow)
                    throw new InvalidInputException(
                        $"triggers: these flows would trigger each other in an endless cycle: {before} → {one.Way}. Give the first flow a schedule instead."
                    );
                if (
                    seen.Add(before)
                    && await grains.GetGrain<IFlowGrain>(before).GetAsync(cancellationToken)
                        is { } other
                    && FlowDocument.TryParse(other.Document, out var read, out _)
                )
                    next.Enqueue(($"{before} → {one.Way}", read));
            }
        }
    }

    /// <summary>Has the flow told of what triggers name.</summary>
    public Task WatchAsync(
        string flow,
        IEnumerable<FlowTrigger> triggers,
        CancellationToken cancellationToken
    ) =>
        Task.WhenAll(
            triggers.Select(trigger =>
                trigger.Topic is { } topic
                    ? grains.GetGrain<ITopicGrain>(topic).FollowAsync(flow, cancellationToken)
                    : Board(trigger).WatchAsync(flow, cancellationToken)
            )
        );

    /// <summary>No longer.</summary>
    public Task ForgetAsync(
        string flow,
        IEnumerable<FlowTrigger> triggers,
        CancellationToken cancellationToken
    ) =>
        Task.WhenAll(
            triggers.Select(trigger =>
                trigger.Topic is { } topic
                    ? grains.GetGrain<ITopicGrain>(topic).ForgetAsync(flow, cancellationToken)
                    : Board(trigger).ForgetAsync(flow, cancellationToken)
            )
        );

    /// <summary>What a flow waits for, in words.</summary>
    public static IReadOnlyList<string> Describe(
        FlowPlan plan,
        IReadOnlyDictionary<string, string> seen
    ) =>
        [
            .. plan.Document.Triggers.Select(trigger =>
                trigger.Dataset is { } dataset
                    ? $"a new version of dataset {dataset}{(seen.GetValueOrDefault(trigger.Subject) is { Length: > 0 } version ? $" after version {version}" : "")}"
                : trigger.Topic is { } topic ? $"an event on topic {topic}"
                : trigger.Flow is { } flow ? $"a successful run of flow {flow}"
                : $"an alert on model {trigger.Alert}"
            ),
        ];

    private INoticeBoardGrain Board(FlowTrigger trigger) =>
        grains.GetGrain<INoticeBoardGrain>(trigger.Subject);

    private async Task<(string Cause, string Seen)?> FindAsync(
        FlowTrigger trigger,
        string seen,
        CancellationToken cancellationToken
    )
    {
        if (trigger.Dataset is { } dataset)
        {
            var there = await grains.GetGrain<IDatasetGrain>(dataset).GetAsync(cancellationToken);
            // The newest alone: it has the rows of those that were appended before it.
            return
                there is { LatestVersion: > 0 and var latest }
                && latest > (int.TryParse(seen, out var last) ? last : 0)
                ? ($"{trigger.Subject}@{latest}", $"{latest}")
                : null;
        }
        if (trigger.Flow is { } flow)
        {
            var other = await grains.GetGrain<IFlowGrain>(flow).GetAsync(cancellationToken);
            return other?.Succeeded is { } run && run != seen
                ? ($"{trigger.Subject}/{run}", run)
                : null;
        }
        // Its events come by themselves.
        if (trigger.Topic is not null)
            return null;
        var alerts = await grains
            .GetGrain<IModelWatchGrain>(trigger.Alert!)
            .GetAlertsAsync(cancellationToken);
        var newest = alerts.MaxBy(alert => alert.RaisedAt);
        return newest is not null && string.CompareOrdinal($"{newest.RaisedAt:u}", seen) > 0
            ? ($"{trigger.Subject}/{newest.Rule}@{newest.RaisedAt:u}", $"{newest.RaisedAt:u}")
            : null;
    }
}
