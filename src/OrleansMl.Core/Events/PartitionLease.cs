namespace OrleansMl.Core.Events;

/// <summary>The right to consume a partition for a group until another member acquires it. Commits from older leases are rejected.</summary>
/// <param name="Member">The lease holder.</param>
/// <param name="Fence">The fencing token, incremented for each new owner.</param>
public sealed record PartitionLease(GroupId Group, int Partition, string Member, long Fence);
