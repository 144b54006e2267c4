namespace OrleansMl.Learners.Stores;

/// <summary>The stored state of a partition's keys.</summary>
/// <param name="Position">The position of the next event to learn.</param>
/// <param name="End">The position after the partition's last event.</param>
/// <param name="State">What the keys share; null if the learner is new or was repositioned, so that stored keys are invalid.</param>
public sealed record RangeCheckpoint(long Position, long End, string? State, long Keys);
