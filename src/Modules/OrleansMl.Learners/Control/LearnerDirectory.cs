using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Events;

namespace OrleansMl.Learners.Control;

/// <summary>Caches the settings and owners of the learners that this silo's callers use. Thread-safe.</summary>
internal sealed class LearnerDirectory(
    IConsumerGroups groups,
    IOptions<EventConsumerOptions> options,
    TimeProvider time
) : IDatabaseCache
{
    // While the database does not respond, callers continue with the owners that they know.
    private static readonly TimeSpan RefreshWait = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<GroupId, LearnerEntry> _entries = new();
    private readonly Dictionary<GroupId, (Task<LearnerEntry> Task, long StartedAt)> _refreshes = [];
    private readonly Lock _gate = new();

    /// <exception cref="NotFoundException">No such learner.</exception>
    public async ValueTask<LearnerEntry> GetAsync(
        GroupId learner,
        CancellationToken cancellationToken
    )
    {
        if (!_entries.TryGetValue(learner, out var known))
            return await Refresh(learner).Task.WaitAsync(cancellationToken);
        if (time.GetElapsedTime(known.ReadAt) < options.Value.RenewPeriod)
            return known;

        var (refresh, startedAt) = Refresh(learner);
        var left = RefreshWait - time.GetElapsedTime(startedAt);
        if (left > TimeSpan.Zero)
            await TimedWait.ForAsync(refresh, left, time, cancellationToken);
        return
            refresh.IsCompletedSuccessfully
            || refresh.Exception?.InnerException is NotFoundException
            ? await refresh
            : known;
    }

    /// <summary>Reads a learner from the database.</summary>
    /// <exception cref="NotFoundException">No such learner.</exception>
    public async Task<LearnerEntry> ReadAsync(GroupId learner, CancellationToken cancellationToken)
    {
        EventChecks.Name(learner.Topic, "topic");
        EventChecks.Name(learner.Name, "learner");
        var started = time.GetTimestamp();
        var siblings = await groups.ListAsync(learner.Topic, cancellationToken);
        if (
            siblings.FirstOrDefault(group =>
                group.Group == learner.Name && group.Learner is not null
            ) is
            { } found
        )
        {
            var entry = new LearnerEntry(found, started);
            _entries[learner] = entry;
            return entry;
        }

        _entries.TryRemove(learner, out _);
        throw new NotFoundException(
            $"Topic '{learner.Topic}' has no learner '{learner.Name}'. Create it with 'oml learner create'."
        );
    }

    /// <summary>Whether the owners were read so long ago that another silo may have taken over.</summary>
    public bool IsOutdated(LearnerEntry entry) =>
        time.GetElapsedTime(entry.ReadAt) > options.Value.LeaseExpiry;

    /// <summary>Returns the running read of a learner, or starts one. It continues if its callers give up.</summary>
    public (Task<LearnerEntry> Task, long StartedAt) Refresh(GroupId learner)
    {
        lock (_gate)
        {
            if (!_refreshes.TryGetValue(learner, out var running))
            {
                running = (Task.Run(RefreshAsync), time.GetTimestamp());
                _refreshes[learner] = running;
            }
            return running;
        }

        async Task<LearnerEntry> RefreshAsync()
        {
            try
            {
                return await ReadAsync(learner, CancellationToken.None);
            }
            finally
            {
                lock (_gate)
                    _refreshes.Remove(learner);
            }
        }
    }

    /// <inheritdoc/>
    public void DropCached() => _entries.Clear();
}
