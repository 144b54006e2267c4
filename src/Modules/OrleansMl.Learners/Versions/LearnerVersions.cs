using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;
using OrleansMl.Services.Events;

namespace OrleansMl.Learners.Versions;

/// <summary>Answers how learners depend on model versions, from their checkpoints. Thread-safe.</summary>
internal sealed class LearnerVersions(RangeServices services)
{
    /// <summary>Returns why a learner would stay on its version; null if its keys would follow. It runs both versions on a few rows.</summary>
    public async Task<string?> FindObstacleAsync(
        ConsumerGroupSnapshot learner,
        int version,
        CancellationToken cancellationToken
    )
    {
        foreach (var (partition, state) in await ListAsync(learner, cancellationToken))
        {
            var held = await services.TryBindAsync(
                learner.Learner!,
                state.History!.Current,
                cancellationToken
            );
            if (held is null || held.Model!.Version.Version == version)
                continue;

            var end = learner.Partitions[partition].Position + learner.Partitions[partition].Lag;
            var check = new VersionCheck(
                new(learner, partition, end, services),
                state,
                held,
                services
            );
            if (await check.FindObstacleAsync(version, cancellationToken) is { Reason: { } reason })
                return reason;
        }
        return null;
    }

    /// <summary>Lists the versions that a learner serves. Keys that were learned for earlier ones do not need them.</summary>
    public async Task<IReadOnlyList<ModelVersionId>> ListNeededAsync(
        ConsumerGroupSnapshot learner,
        CancellationToken cancellationToken
    )
    {
        HashSet<ModelVersionId> needed = [];
        foreach (var (_, state) in await ListAsync(learner, cancellationToken))
        {
            needed.Add(state.History!.Current.Version);
            if (
                state.History.Fallback is { } fallback
                && services.Time.GetUtcNow() - state.History.FallbackUsedAt
                    < RangeVersions.FallbackLifetime
            )
                needed.Add(fallback.Version);
        }
        return [.. needed];
    }

    private async Task<IEnumerable<(int Partition, RangeState State)>> ListAsync(
        ConsumerGroupSnapshot learner,
        CancellationToken cancellationToken
    ) =>
        (await services.Store.ListRangesAsync(GroupLeases.IdOf(learner), cancellationToken))
            .Where(range => range.Slot == 0)
            .Select(range => (range.Partition, State: RangeState.Parse(range.State)))
            .Where(range => range.State.History is not null);
}
