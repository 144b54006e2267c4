using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Stores;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Ranges;

/// <summary>
/// Opens the keys of a partition that fit the learner's definition, and moves them to its version if they can follow. Keys that were learned
/// for other fields are set aside. Each step is one transaction, and is found done or is repeated after a crash.
/// </summary>
internal sealed class RangeOpener(
    PartitionLease lease,
    ConsumerGroupSnapshot group,
    int? version,
    RangeServices services
)
{
    private readonly RangeSession _session = new(lease, Guid.NewGuid().ToString("N"));
    private readonly LearnerSpec _spec = group.Learner!;

    /// <summary>Whether keys were learned for a definition's fields and kind of output.</summary>
    public static bool Fits(RangeState state, LearnerSpec spec, LearnerBinding binding) =>
        (
            state.Definition == DefinitionOf(spec)
            || state.Fingerprint.StartsWith(
                RangeFingerprint.FieldsOf(spec, binding.Reader.ActualField),
                StringComparison.Ordinal
            )
        )
        && (
            spec.Link is null
                ? !state.OverridesLink
                : LearnerSettings.LinkOf(spec) == state.Effects?.Link
        )
        && state.Effects?.IsBinary == binding.Model?.Output.IsBinary
        && (state.History?.Classes is not { } classes || binding.Model!.Output.Predicts(classes));

    /// <param name="rescaled">Inputs whose unit has changed, and from which position.</param>
    public async Task<OpenedRange> OpenAsync(
        Dictionary<string, long>? rescaled,
        CancellationToken cancellationToken
    )
    {
        var topic = await services.Log.GetTopicAsync(group.Topic, cancellationToken);
        var checkpoint = await services.Store.OpenAsync(_session, cancellationToken);
        if (
            checkpoint.State is null
            || !await FitsAsync(checkpoint.State, _spec, cancellationToken)
        )
            checkpoint = await RestartAsync(checkpoint, cancellationToken);

        var state = RangeState.Parse(checkpoint.State!);
        var (binding, obstacle) = state.History is null
            ? (await BindAsync(cancellationToken), null)
            : await FollowAsync(
                state,
                new(group, lease.Partition, checkpoint.Position, services),
                rescaled,
                cancellationToken
            );
        Describe(state, binding);
        if (state.ToJson() is var json && json != checkpoint.State)
            await services.Store.CommitAsync(
                _session,
                new(checkpoint.Position, checkpoint.Position),
                json,
                [],
                resets: null,
                cancellationToken
            );
        return new(_session, checkpoint, state, binding, topic.Spec, obstacle);
    }

    private static string DefinitionOf(LearnerSpec spec) =>
        RangeFingerprint.FieldsOf(spec, spec.Anomalies?.Value ?? spec.Target) + spec.Model;

    private ValueTask<LearnerBinding> BindAsync(CancellationToken cancellationToken) =>
        LearnerBinding.CreateAsync(_spec, version, services.Signatures, cancellationToken);

    private async Task<bool> FitsAsync(
        string json,
        LearnerSpec spec,
        CancellationToken cancellationToken
    )
    {
        var state = RangeState.Parse(json);
        return Fits(
            state,
            spec,
            await services.TryBindAsync(spec, state.History?.Current, cancellationToken)
                ?? await BindAsync(cancellationToken)
        );
    }

    private void Describe(RangeState state, LearnerBinding binding)
    {
        state.Fingerprint = RangeFingerprint.Of(
            RangeFingerprint.FieldsOf(_spec, binding.Reader.ActualField),
            state.History?.Current,
            binding.Model?.Terms.Names ?? []
        );
        state.Definition = DefinitionOf(_spec);
        state.KeyField = _spec.Online.PerKey;
        state.History?.Classes ??= binding.Model!.Output.Classes;
        state.IsFlipped = binding.Model?.Output.Flips(state.History!.Classes) is true;
    }

    private async Task<(LearnerBinding, VersionObstacle?)> FollowAsync(
        RangeState state,
        RangeProbe probe,
        Dictionary<string, long>? rescaled,
        CancellationToken cancellationToken
    )
    {
        var history = state.History!;
        var held = await services.TryBindAsync(_spec, history.Current, cancellationToken);
        if (held is not null && state.Definition is null)
        {
            // A history that was derived from the fingerprint has neither the exact names of the terms nor the classes.
            history.BaseVersions.Clear();
            history.Layouts.Clear();
            history.BaseVersions.Add(
                await services.DescribeAsync(held.Model!, history, cancellationToken)
            );
            history.Classes = held.Model!.Output.Classes;
        }

        if (held is not null && rescaled is not null && !rescaled.All(history.Rescaled.Contains))
        {
            history.Current.MixesUnits = true;
            foreach (var (term, position) in rescaled)
                history.Rescaled[term] = position;
            await new VersionMove(probe, state, held: null, held, services).ApplyAsync(
                cancellationToken
            );
        }

        if (held?.Model!.Version.Version == version)
            return (held!, null);
        if (
            held is not null
            && await new VersionCheck(probe, state, held, services).FindObstacleAsync(
                version!.Value,
                cancellationToken
            )
                is { } obstacle
        )
            return (held, obstacle);

        var wanted = await BindAsync(cancellationToken);
        await new VersionMove(probe, state, held, wanted, services).ApplyAsync(cancellationToken);
        return (wanted, null);
    }

    private async Task<RangeCheckpoint> RestartAsync(
        RangeCheckpoint checkpoint,
        CancellationToken cancellationToken
    )
    {
        var before = checkpoint.State is null ? null : RangeState.Parse(checkpoint.State);
        before?.KeysSetAside = checkpoint.Keys;
        before?.DeadSetAside = await services.Store.ListDeadAsync(lease, cancellationToken);

        var restored = before is null ? null : await FindSetAsideAsync(cancellationToken);
        var state = restored is null
            ? await CreateAsync(before?.Start ?? checkpoint.Position, cancellationToken)
            : RangeState.Parse(restored.State);
        var dead = state.DeadSetAside ?? [];
        state.DeadSetAside = null;
        state.KeysSetAside = 0;
        state.MonitoredFrom = Math.Max(before?.MonitoredFrom ?? 0, checkpoint.Position);
        var restart = new RangeRestart(restored?.Position ?? state.Start, state.ToJson())
        {
            SetAsideState = before?.ToJson(),
            RestoredSlot = restored?.Slot,
            RestoredDead = dead,
        };
        return await services.Store.RestartAsync(_session, restart, cancellationToken);
    }

    private async Task<StoredRange?> FindSetAsideAsync(CancellationToken cancellationToken)
    {
        foreach (var range in await services.Store.ListRangesAsync(lease.Group, cancellationToken))
        {
            if (
                range.Partition == lease.Partition
                && range.Slot > 0
                && await FitsAsync(range.State, _spec, cancellationToken)
            )
                return range;
        }
        return null;
    }

    private async Task<bool> HasKeysForDefaultLinkAsync(CancellationToken cancellationToken)
    {
        var withoutLink = _spec with { Link = null };
        foreach (var range in await services.Store.ListRangesAsync(lease.Group, cancellationToken))
        {
            if (
                range.Partition == lease.Partition
                && await FitsAsync(range.State, withoutLink, cancellationToken)
            )
                return true;
        }
        return false;
    }

    private async Task<RangeState> CreateAsync(long start, CancellationToken cancellationToken)
    {
        var binding = await BindAsync(cancellationToken);
        var state = new RangeState { Fingerprint = "", Start = start };
        if (binding.Model is { } model)
        {
            var isLogByDefault = await services.HasLogLinkAsync(model, cancellationToken);
            var link = LearnerSettings.LinkOf(_spec);
            var isLog = link is null ? isLogByDefault : link is Link.Log;

            // The keys of another model version may have had another default.
            state.OverridesLink =
                link is not null
                && (isLog != isLogByDefault || await HasKeysForDefaultLinkAsync(cancellationToken));
            state.Effects = MixedEffects.Create(model.Terms.Count, model.Output.LinkOf(isLog));
            state.Unchecked = [];
            state.HasOnlyCounts = true;
            state.History = new() { IsLog = isLog };
            state.History.BaseVersions.Add(
                await services.DescribeAsync(model, state.History, cancellationToken)
            );
        }

        Describe(state, binding);
        return state;
    }
}
