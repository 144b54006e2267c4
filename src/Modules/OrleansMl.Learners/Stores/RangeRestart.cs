namespace OrleansMl.Learners.Stores;

/// <summary>Replaces the keys of a partition.</summary>
/// <param name="Position">Where learning continues, unless that event has expired.</param>
public sealed record RangeRestart(long Position, string State)
{
    /// <summary>The state with which the present keys are set aside. Null deletes them, and all that were set aside before.</summary>
    public string? SetAsideState { get; init; }

    /// <summary>The slot whose keys are used again; null to start without keys.</summary>
    public int? RestoredSlot { get; init; }

    /// <summary>The positions of the earlier events that the restored keys have not learned.</summary>
    public IReadOnlyList<long> RestoredDead { get; init; } = [];
}
