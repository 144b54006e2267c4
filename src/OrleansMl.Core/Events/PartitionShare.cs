namespace OrleansMl.Core.Events;

/// <summary>Assigns a group's partitions evenly to its members, moving as few as possible.</summary>
public static class PartitionShare
{
    /// <summary>Returns the partitions that a member should hold: its current ones up to its quota, then unowned ones.</summary>
    /// <param name="members">All live members, including this one.</param>
    /// <param name="owners">Each partition's live owner, or null if it has none.</param>
    /// <returns>Partitions, ascending.</returns>
    public static IReadOnlyList<int> Of(
        string member,
        IReadOnlyCollection<string> members,
        IReadOnlyList<string?> owners
    )
    {
        ArgumentNullException.ThrowIfNull(members);
        ArgumentNullException.ThrowIfNull(owners);
        // The remainder stays with the members that own the most; otherwise a lone partition would move to any newcomer whose name sorts
        // first.
        var sorted = members
            .OrderByDescending(each => owners.Count(owner => owner == each))
            .ThenBy(each => each, StringComparer.Ordinal)
            .ToList();
        var rank = sorted.IndexOf(member);
        if (rank < 0)
            return [];
        var share = owners.Count / sorted.Count + (rank < owners.Count % sorted.Count ? 1 : 0);
        var held = Enumerable.Range(0, owners.Count).Where(p => owners[p] == member).Take(share);
        var free = Enumerable.Range(0, owners.Count).Where(p => owners[p] is null);
        return [.. held.Concat(free).Take(share).Order()];
    }
}
