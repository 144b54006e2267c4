using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Services.Events;

/// <summary>Keeps one member's leases in many groups. It renews them all together, and rebalances only the groups that need it.</summary>
internal sealed class GroupLeases(
    IConsumerGroups store,
    string member,
    EventConsumerOptions options,
    TimeProvider time
)
{
    /// <summary>Returns the member's leases, and whether every group is balanced. If not, call it again without delay.</summary>
    public async Task<(List<PartitionLease> Leases, bool IsComplete)> RefreshAsync(
        IReadOnlyCollection<ConsumerGroupSnapshot> groups,
        CancellationToken cancellationToken
    )
    {
        if (groups.Count == 0)
            return ([], true);

        var members = await store.RenewAsync(
            groups.Select(IdOf),
            member,
            options.LeaseExpiry,
            cancellationToken
        );
        var renewed = time.GetTimestamp();

        List<PartitionLease> leases = [];
        var isComplete = true;
        foreach (var group in groups)
        {
            if (IsBalanced(group, [.. members[IdOf(group)]]))
                leases.AddRange(HeldIn(group));
            else if (time.GetElapsedTime(renewed) < options.RenewPeriod)
                leases.AddRange(await AcquireAsync(group, cancellationToken));
            else
            {
                // A silo that joins or dies unbalances every group. Rebalancing them all in one go could outlast the leases.
                leases.AddRange(HeldIn(group));
                isComplete = false;
            }
        }

        return (leases, isComplete);
    }

    public static GroupId IdOf(ConsumerGroupSnapshot group) => new(group.Topic, group.Group);

    // The snapshot may be out of date. That only delays a move until the next refresh, because fetches and commits check the fence.
    private bool IsBalanced(ConsumerGroupSnapshot group, HashSet<string> members)
    {
        if (!members.Contains(member))
            return false;

        var owners = group.Partitions.Select(each =>
            members.Contains(each.Owner ?? "") ? each.Owner : null
        );
        return PartitionShare
            .Of(member, group is { Paused: true, Learner: null } ? [] : members, [.. owners])
            .SequenceEqual(HeldIn(group).Select(lease => lease.Partition));
    }

    private IEnumerable<PartitionLease> HeldIn(ConsumerGroupSnapshot group) =>
        group
            .Partitions.Where(each => each.Owner == member)
            .Select(each => new PartitionLease(IdOf(group), each.Partition, member, each.Fence));

    private async Task<IReadOnlyList<PartitionLease>> AcquireAsync(
        ConsumerGroupSnapshot group,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await store.AcquireAsync(
                IdOf(group),
                member,
                options.LeaseExpiry,
                cancellationToken
            );
        }
        catch (NotFoundException)
        {
            // Deleted since it was listed.
            return [];
        }
    }
}
