namespace OrleansMl.Core.Events;

/// <summary>A partition's pending work for its consumer.</summary>
/// <param name="Position">The group's position.</param>
/// <param name="Tries">The number of failed attempts at this position.</param>
/// <param name="Events">The events from this position on, in order.</param>
/// <param name="Retried">The partition's dead letters marked for retry, oldest first.</param>
public sealed record PartitionBatch(
    long Position,
    int Tries,
    IReadOnlyList<LoggedEvent> Events,
    IReadOnlyList<LoggedEvent> Retried
);
