using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Storage.Events;

/// <summary>
/// Compares a partition's payloads and IDs with its part of <see cref="TopicSpec.RetentionBytes"/>. The IDs of removed events displace
/// events, up to half of that part.
/// </summary>
/// <param name="FirstId">The position of the oldest stored ID.</param>
/// <param name="First">The position of the oldest stored event.</param>
internal readonly record struct PartitionUsage(
    TopicSpec Spec,
    long FirstId,
    long First,
    long Next,
    long PayloadBytes
)
{
    /// <summary>The size of an ID's row with its two index entries.</summary>
    public const int IdBytes = 200;

    /// <summary>The position of the oldest ID that fits.</summary>
    public long FirstFittingId => Math.Max(Math.Min(FirstId, First), First - Limit / 2 / IdBytes);

    public bool HasTooManyEvents => PayloadBytes + (Next - FirstFittingId) * IdBytes > Limit;

    public bool HasTooManyIds => Spec.DedupeHours > 0 && FirstId < FirstFittingId;

    private long Limit => Spec.RetentionBytes / Spec.Partitions;
}
