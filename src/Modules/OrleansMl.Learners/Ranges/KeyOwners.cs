using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Learners.Control;
using OrleansMl.Services.Events;
using OrleansMl.Services.Operations;

namespace OrleansMl.Learners.Ranges;

/// <summary>Calls the silo that owns a learner's partition, and follows the partition when it moves. Thread-safe.</summary>
internal sealed class KeyOwners(
    LearnerDirectory directory,
    KeyRanges local,
    IGrainFactory grains,
    ILocalSiloDetails silo,
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    TimeProvider time
)
{
    // Longer than the takeover after a crash, and shorter than the timeout of a grain call.
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(16);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    // An attempt returns null while the owner is unavailable, and throws once RetryTimeout has passed.
    private static readonly RetryPolicy Retry = new(
        new()
        {
            MaxRetryAttempts = int.MaxValue,
            Delay = TimeSpan.FromMilliseconds(200),
            ShouldHandle = args => new(args.Outcome is { Exception: null, Result: null }),
        }
    );

    private readonly string _member = EventConsumers.MemberOf(silo.Name, silo.SiloAddress);

    /// <summary>Returns a key, and the learner's settings that it was read with.</summary>
    /// <exception cref="UnavailableException">No owner responded in time.</exception>
    public ValueTask<(KeyView, LearnerEntry)> ReadAsync(
        LearnerEntry entry,
        KeyQuery query,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            entry,
            entry.PartitionOf(query.Key),
            awaitsEvent: query.After >= 0,
            range => range.ReadAsync(query, cancellationToken),
            (owner, range) => owner.ReadAsync(range, query, cancellationToken),
            cancellationToken
        );

    /// <exception cref="UnavailableException">No owner responded in time.</exception>
    public async Task<RangeReport> ReportAsync(
        LearnerEntry entry,
        int partition,
        int top,
        CancellationToken cancellationToken
    )
    {
        var (report, _) = await CallAsync(
            entry,
            partition,
            awaitsEvent: false,
            range => new ValueTask<RangeReport>(range.ReportAsync(top, cancellationToken)),
            (owner, range) => owner.ReportAsync(range, top, cancellationToken),
            cancellationToken
        );
        return report;
    }

    private async ValueTask<(T, LearnerEntry)> CallAsync<T>(
        LearnerEntry entry,
        int partition,
        bool awaitsEvent,
        Func<KeyRange, ValueTask<T>> here,
        Func<IKeyRangesGrain, RangeAddress, Task<T>> elsewhere,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();

        // The first attempt uses the cached owner, and bypasses Polly because nearly every call ends there.
        var result = await TryCallAsync()
            ?? await Retry.ExecuteAsync(RefreshAndCallAsync, time, cancellationToken);
        return result!.Value;

        async Task<(T, LearnerEntry)?> RefreshAndCallAsync()
        {
            entry = await directory
                .Refresh(GroupLeases.IdOf(entry.Group))
                .Task.WaitAsync(cancellationToken);
            if (awaitsEvent && entry.Group.Paused)
                throw new ConflictException(
                    $"The learner '{entry.Group.Group}' is paused. Resume it."
                );

            return await TryCallAsync();
        }

        async ValueTask<(T, LearnerEntry)?> TryCallAsync()
        {
            var group = entry.Group;
            try
            {
                var range = new RangeAddress(
                    group.Topic,
                    group.Group,
                    partition,
                    group.CreatedAt,
                    group.Revision
                );
                var owner = group.Partitions.ElementAtOrDefault(partition)?.Owner;
                return (
                    owner == _member
                        ? await here(local.Get(range))
                        : await elsewhere(Find(owner), range)
                            .WaitAsync(CallTimeout, time, cancellationToken),
                    entry
                );
            }
            catch (Exception error)
                when (error
                        is UnavailableException
                            or StaleAttemptException
                            or OrleansException
                            or TimeoutException
                )
            {
                if (time.GetElapsedTime(started) > RetryTimeout)
                    throw new UnavailableException(
                        $"The learner '{group.Group}' of topic '{group.Topic}' is not available. {error.Message}",
                        error
                    );
                return null;
            }
        }
    }

    private IKeyRangesGrain Find(string? owner)
    {
        foreach (var member in membership.CurrentSnapshot.Members.Values)
        {
            if (
                member.Status is SiloStatus.Active
                && EventConsumers.MemberOf(member.Name, member.SiloAddress) == owner
                && metadata.NameOf(member.SiloAddress) is { } name
            )
                return grains.GetGrain<IKeyRangesGrain>(name);
        }

        throw new UnavailableException(
            "No running silo with the role 'serve' owns one of its partitions."
        );
    }
}
