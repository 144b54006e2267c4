using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Learners.Control;

/// <inheritdoc cref="ILearners"/>
internal sealed partial class LearnerService(
    IConsumerGroups groups,
    LearnerDirectory directory,
    KeyOwners owners,
    LearnerChanges changes,
    RangeServices services
) : ILearners
{
    private const int MaxTop = 100;

    // Below this, a worse score may be chance.
    private const int MinEventsToJudge = 1_000;

    // A partition warns of a limited event until it has learned this many more.
    private const int RecentEvents = 500;

    public async Task<IReadOnlyList<ChangeEffect>> CheckAsync(
        GroupId learner,
        LearnerSpec spec,
        CancellationToken cancellationToken
    )
    {
        spec = LearnerChecks.Check(learner.Topic, learner.Name, spec);
        services.Projects.Require(learner.Topic, ResourceUses.Of(spec));
        var version = await services.ResolveAsync(spec, cancellationToken);
        var siblings = await groups.ListAsync(learner.Topic, cancellationToken);
        var existing = siblings.FirstOrDefault(group =>
            group.Group == learner.Name && group.Learner is not null
        );
        if (existing?.Learner == spec)
            return [];

        var binding = await LearnerBinding.CreateAsync(
            spec,
            version,
            services.Signatures,
            cancellationToken
        );
        return existing is null
            ? []
            : [await changes.DescribeAsync(existing, spec, binding, cancellationToken)];
    }

    public async Task<IReadOnlyList<ChangeEffect>> PutAsync(
        GroupId learner,
        LearnerSpec spec,
        CancellationToken cancellationToken
    )
    {
        spec = LearnerChecks.Check(learner.Topic, learner.Name, spec);
        var effects = await CheckAsync(learner, spec, cancellationToken);

        foreach (var topic in new[] { learner.Topic, spec.Anomalies?.Output }.OfType<string>())
            await services.Log.EnsureTopicAsync(topic, TopicSpec.Default, cancellationToken);

        // The HTTP API lists a learner's group as a subscription, and clients fail on a kind that they do not know.
        var definition = new GroupDocument(
            GroupKind.Subscription,
            new() { Start = spec.Online.From, MaxTries = 1 }
        )
        {
            Learner = spec,
        };

        // Applications call this at each startup, and any update would make the owners reload their keys.
        if (
            !(await groups.ListAsync(learner.Topic, cancellationToken)).Any(group =>
                group.Group == learner.Name && group.Learner == spec
            )
        )
            await groups.PutAsync(learner, definition, cancellationToken);
        await directory.ReadAsync(learner, cancellationToken);

        // A grain call has no result in which to report them.
        foreach (var effect in effects.Where(effect => effect.Outcome != ChangeOutcomes.Follows))
            LogEffect(services.Logger, effect);
        return effects;
    }

    public async Task<LearnerSnapshot> GetAsync(
        GroupId learner,
        int top,
        CancellationToken cancellationToken
    )
    {
        if (top is < 0 or > MaxTop)
            throw new InvalidInputException($"top: expected 0 to {MaxTop}, got {top}.");

        var entry = await directory.ReadAsync(learner, cancellationToken);
        var group = entry.Group;
        var snapshot = new LearnerSnapshot
        {
            Topic = learner.Topic,
            Name = learner.Name,
            Spec = entry.Spec,
            Lag = group.Lag,
            Dead = group.Dead,
        };
        var reports = await Task.WhenAll(
            group.Partitions.Select(each =>
                owners.ReportAsync(entry, each.Partition, top, cancellationToken)
            )
        );
        var states = reports
            .Select(report => report.State)
            .OfType<string>()
            .Select(RangeState.Parse)
            .ToList();
        var version = reports.Max(report => report.Version);
        var binding = version is null
            ? null
            : await entry.BindAsync(version, services.Signatures, cancellationToken);
        var model = binding?.Model;
        var scores = model is null
            ? []
            : ProgressiveScores.Combine(
                states.ConvertAll(state => state.Scores),
                model.Output.Metric
            );
        var policyWarnings = model is null
            ? []
            : WarnOfPolicy(entry.Spec, model, await FindRouteAsync(model, cancellationToken));
        var ranges = await services.Store.ListRangesAsync(learner, cancellationToken);
        var setAside = ranges
            .Where(range => range.Slot > 0)
            .Sum(range => RangeState.Parse(range.State).KeysSetAside);
        snapshot = snapshot with
        {
            Version = version,
            HeldBack = reports
                .Select(report => report.HeldBack)
                .FirstOrDefault(reason => reason is not null),
            Limited = states.Sum(state => state.Limited),
            KeysSetAside = setAside,
            Keys = reports.Sum(report => report.Keys),
            Events = states.Sum(state => state.Events),
            Lag = group.Partitions.Sum(each =>
                Math.Max(0, each.Position + each.Lag - reports[each.Partition].Position)
            ),
            Dead = group.Dead + reports.Sum(report => report.Dead),
            Anomalies = entry.Spec.Anomalies is null ? null : states.Sum(state => state.Anomalies),
            Metric = model?.Output.Metric.Name,
            Scores = scores,
            Terms = model?.Terms.Names.ToArray() ?? [],
            TopKeys = reports
                .SelectMany(report => report.Top)
                .OrderByDescending(key => key.Gain ?? key.Anomalies)
                .Take(top)
                .ToArray(),
            WorstKeys = reports
                .SelectMany(report => report.Worst ?? [])
                .OrderBy(key => key.Gain)
                .Take(top)
                .ToArray(),
            Link = states.Max(state => state.Effects?.Link)?.ToString().ToLowerInvariant(),
            IsStalled = group.Paused || Array.Exists(reports, report => report.Problem is not null),
        };
        return snapshot with
        {
            Warnings = WarnOfKeys(snapshot, group.Paused, states)
                .Concat(Warn(entry.Spec, reports, scores))
                .Concat(WarnOfSettings(entry.Spec, binding, states))
                .Concat(policyWarnings)
                .ToArray(),
        };
    }

    private static IEnumerable<string> WarnOfKeys(
        LearnerSnapshot learner,
        bool isPaused,
        List<RangeState> states
    )
    {
        if (isPaused)
            yield return "The learner is paused. It serves its keys, but learns no events.";
        if (learner.HeldBack is not null)
            yield return learner.HeldBack;
        if (learner.KeysSetAside > learner.Keys)
            yield return $"The learner has set aside {Plurals.Count(learner.KeysSetAside, "key")}, learned for other fields or another output. To undo that, save the earlier definition again.";
        if (
            states.Exists(state =>
                state.Limited > 0 && state.Events - state.LimitedAt < RecentEvents
            )
        )
            yield return $"The learner has limited {Plurals.Count(learner.Limited, "event")} with an implausible value or input, most recently within a partition's last {RecentEvents} events. The scores leave such events out.";
    }

    private static IEnumerable<string> WarnOfSettings(
        LearnerSpec spec,
        LearnerBinding? binding,
        List<RangeState> states
    )
    {
        if (states.Exists(state => state.Events - state.CounterAt < RecentEvents))
            yield return $"'{spec.Anomalies?.Value}' looks like a counter, because it only rises for some keys. To watch its increase, set anomalies.counter: true.";
        if (
            spec.Link is null
            && states.Exists(state => state.History is { IsLog: false, Current.HasLogLink: true })
        )
            yield return "The model has a Poisson or Tweedie loss, but the keys have learned to add their corrections, which stop at 0. Set link: log to learn factors from the retained events, or link: identity to keep the keys.";
        if (
            spec.Online.Time is not null
            && binding is { Reader.DatesFeatures: false, Model: { } model }
            && model.Signature.Inputs.Any(input => input.Feature is not null)
            && !model.Signature.Inputs.Any(input =>
                input is { Kind: ColumnKind.Date, Feature: null }
            )
        )
            yield return $"Events get the latest stored features, because {model.Version} was trained without a time column.";
    }

    private static IEnumerable<string> WarnOfPolicy(
        LearnerSpec spec,
        SharedModel model,
        RouteSnapshot? route
    )
    {
        if (
            route?.Traffic is { } plan
            && plan.Governs(spec.Version)
            && (
                plan.Shadow is not null
                || plan.Versions.Any(version => version != model.Version.Version)
            )
        )
            yield return $"Calls for keys take no part in the model's canary, split or shadow, because their corrections fit only {model.Version}.";
        if (route?.Serving.Policy.Watch?.Quality is not null && !model.Output.IsFirst)
            yield return $"Quality monitoring ignores the events, because '{model.Output.Column}' is not the model's first output.";
    }

    private static IEnumerable<string> Warn(
        LearnerSpec spec,
        RangeReport[] reports,
        List<AgeScore> scores
    )
    {
        foreach (
            var problem in reports.Select(report => report.Problem).OfType<string>().Distinct()
        )
            yield return $"A partition makes no progress: {problem}";
        if (
            reports
                .Where(report => report.Keys > 0)
                .DistinctBy(report => report.Version)
                .Skip(1)
                .Any()
        )
            yield return "Some partitions still use another version.";
        if (scores is [{ Events: >= MinEventsToJudge } all, ..] && all.PerKey >= all.Shared)
            yield return "The keys' corrections do not improve on the shared model.";
        if (spec.Anomalies is { FalseAlarmRate: < 0.001 })
            yield return "A false alarm rate below 0.001 holds only for keys with tens of thousands of events. Expect more false alarms until then.";
        if (
            reports
                .SelectMany(report => report.Ignored)
                .Distinct()
                .Order(StringComparer.Ordinal)
                .ToList()
            is [_, ..] ignored
        )
            yield return LearnerKeys.DescribeIgnored(ignored);
    }

    private async Task<RouteSnapshot?> FindRouteAsync(
        SharedModel model,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await services.Routes.GetAsync(model.Version.Name, cancellationToken);
        }
        catch (NotFoundException)
        {
            // The partitions report a deleted model as their problem.
            return null;
        }
    }

    [LoggerMessage(LogLevel.Warning, "A definition has changed for {Effect}")]
    private static partial void LogEffect(ILogger logger, ChangeEffect effect);
}
