namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The range of event positions that one partition of a topic currently stores.</summary>
public sealed record TopicPartition
{
    /// <summary>The partition's number, from 0.</summary>
    public required int Partition { get; init; }

    /// <summary>The position of the oldest event that the partition still stores.</summary>
    public required long First { get; init; }

    /// <summary>The position that the next event gets.</summary>
    public required long Next { get; init; }

    /// <summary>The total size of the retained payloads in bytes.</summary>
    public required long Bytes { get; init; }
}
