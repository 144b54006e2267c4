using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Flows;

namespace OrleansMl.Grains.Flows;

/// <summary>Handles a flow's triggers other than its schedule: subscribes to their sources and checks them for changes.</summary>
internal sealed class FlowTriggerSources(IGrainFactory grains, IEnumerable<ICycleSource> cycles)
{
    /// <summary>Records the current value of each newly added trigger, so that existing data does not start a run.</summary>
    public async Task<IReadOnlyDictionary<string, string>> InitializeLastSeenAsync(
        FlowPlan plan,
        IReadOnlyDictionary<string, string> seen,
        CancellationToken cancellationToken
    )
    {
        var values = new Dictionary<string, string>();
        foreach (var trigger in plan.Document.Triggers)
            values[trigger.Key] = seen.GetValueOrDefault(trigger.Key)
                ?? (await FindAsync(trigger, "", cancellationToken))?.Seen
                ?? "";
        return values;
    }

    /// <summary>Returns the first trigger that has fired, with the updated last-seen values; null if none has.</summary>
    public async Task<(string Cause, IReadOnlyDictionary<string, string> Seen)?> FindAsync(
        IEnumerable<FlowTrigger> triggers,
        IReadOnlyDictionary<string, string> seen,
        CancellationToken cancellationToken
    )
    {
        foreach (var trigger in triggers)
        {
            var lastSeen = seen.GetValueOrDefault(trigger.Key, "");
            if (await FindAsync(trigger, lastSeen, cancellationToken) is var (cause, current))
                return (cause, new Dictionary<string, string>(seen) { [trigger.Key] = current });
        }
        return null;
    }

    /// <inheritdoc cref="ICycleSource.HasNewEventsAsync"/>
    public ValueTask<bool> HasNewEventsAsync(string model, CancellationToken cancellationToken) =>
        cycles
            .ToAsyncEnumerable()
            .AnyAsync(
                async (source, token) => await source.HasNewEventsAsync(model, token),
                cancellationToken
            );

    /// <summary>Lists the unblocked dataset versions that a backfill covers.</summary>
    public async Task<List<(string Cause, DateTimeOffset Due)>> ListAsync(
        string dataset,
        FlowBackfill backfill,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await grains.GetGrain<IDatasetGrain>(dataset).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Dataset '{dataset}' was not found.");
        var blocked = snapshot
            .Verdicts.Where(verdict => verdict.IsBlocked)
            .Select(verdict => verdict.Version)
            .ToHashSet();
        return
        [
            .. snapshot
                .Versions.Where(version =>
                    version >= backfill.FirstVersion
                    && version <= (backfill.LastVersion ?? int.MaxValue)
                    && !blocked.Contains(version)
                )
                .Select(version => ($"{Notices.Data(dataset)}@{version}", now)),
        ];
    }

    /// <summary>Rejects a flow whose completion would trigger itself in an endless cycle.</summary>
    /// <exception cref="InvalidInputException">The flow triggers itself, directly or through other flows.</exception>
    public async Task RequireNoCycleAsync(
        string flow,
        FlowPlan plan,
        CancellationToken cancellationToken
    )
    {
        HashSet<string> visited = [];
        Queue<(string Path, FlowPlan Plan)> pending = new([(flow, plan)]);
        while (pending.TryDequeue(out var current))
        {
            var upstreamFlows = current
                .Plan.Document.Triggers.Select(trigger => trigger.Flow)
                .OfType<string>();
            foreach (var upstream in upstreamFlows)
            {
                var path = $"{upstream} → {current.Path}";
                if (upstream == flow)
                    throw new InvalidInputException(
                        $"triggers: these flows would trigger each other in an endless cycle: {path}. To break the cycle, trigger one of these flows with a schedule instead."
                    );
                if (!visited.Add(upstream))
                    continue;

                var snapshot = await grains
                    .GetGrain<IFlowGrain>(upstream)
                    .GetAsync(cancellationToken);
                if (
                    snapshot is not null
                    && FlowDocument.TryParse(snapshot.Document, out var upstreamPlan, out _)
                )
                    pending.Enqueue((path, upstreamPlan));
            }
        }
    }

    /// <summary>Subscribes the flow to the sources of the given triggers.</summary>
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

    /// <summary>Unsubscribes the flow from the sources of the given triggers.</summary>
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

    /// <summary>Describes each of a flow's triggers for display.</summary>
    public static IReadOnlyList<string> Describe(
        FlowPlan plan,
        IReadOnlyDictionary<string, string> seen,
        Func<FlowTrigger, bool> isPermitted
    ) =>
        [
            .. plan.Document.Triggers.Select(trigger =>
                DescribeTrigger(trigger, seen)
                + (isPermitted(trigger) ? "" : " (inactive: no longer shared with this project)")
            ),
        ];

    // The API returns these texts in `awaited`, so they keep their released wording.
    private static string DescribeTrigger(
        FlowTrigger trigger,
        IReadOnlyDictionary<string, string> seen
    ) =>
        trigger switch
        {
            { Dataset: { } dataset }
                when seen.GetValueOrDefault(trigger.Subject) is { Length: > 0 } version =>
                $"a version of the dataset {dataset} after {version}",
            { Dataset: { } dataset } => $"a version of the dataset {dataset}",
            { Topic: { } topic } => $"an event of the topic {topic}",
            { Flow: { } flow } => $"a run of the flow {flow} that succeeds",
            { Outcomes: { } model } => $"enough new outcomes of the model {model}",
            { Kinds: { } kinds } =>
                $"an alert of the model {trigger.Alert} ({string.Join(", ", kinds).ToLowerInvariant()})",
            _ => $"an alert of the model {trigger.Alert}",
        };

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
            var snapshot = await grains
                .GetGrain<IDatasetGrain>(dataset)
                .GetAsync(cancellationToken);
            // Only the latest version triggers a run: it contains the rows of all earlier appends.
            var latest = snapshot?.LatestVersion ?? 0;
            var lastSeen = int.TryParse(seen, CultureInfo.InvariantCulture, out var number)
                ? number
                : 0;
            if (latest <= 0 || latest <= lastSeen)
                return null;
            return ($"{trigger.Subject}@{latest}", $"{latest}");
        }

        if (trigger.Flow is { } flow)
        {
            var other = await grains.GetGrain<IFlowGrain>(flow).GetAsync(cancellationToken);
            return other?.Succeeded is { } run && run != seen
                ? ($"{trigger.Subject}/{run}", run)
                : null;
        }

        if (trigger.Outcomes is { } model)
        {
            foreach (var source in cycles)
            {
                if (
                    await source.FindDueAsync(model, cancellationToken) is { } cycle
                    && cycle != seen
                )
                    return ($"{trigger.Subject}/{cycle}", cycle);
            }

            return null;
        }

        // Topic events are pushed to the flow, not polled.
        if (trigger.Topic is not null)
            return null;

        var alerts = await grains
            .GetGrain<IModelWatchGrain>(trigger.Alert!)
            .GetTriggersAsync(cancellationToken);
        var newest = alerts.Where(trigger.IsStartedBy).MaxBy(alert => alert.RaisedAt);
        return newest is not null && string.CompareOrdinal($"{newest.RaisedAt:u}", seen) > 0
            ? ($"{trigger.Subject}/{newest.Rule}@{newest.RaisedAt:u}", $"{newest.RaisedAt:u}")
            : null;
    }
}
