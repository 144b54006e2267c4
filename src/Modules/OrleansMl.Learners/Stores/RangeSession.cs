using OrleansMl.Core.Events;

namespace OrleansMl.Learners.Stores;

/// <summary>One opening of a partition's keys. Opening them again, or an erasure, ends it, even under the same lease.</summary>
public sealed record RangeSession(PartitionLease Lease, string Id);
