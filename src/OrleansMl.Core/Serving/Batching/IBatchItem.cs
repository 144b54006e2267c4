namespace OrleansMl.Core.Serving.Batching;

/// <summary>A queued call. All times are timestamps of the same clock.</summary>
public interface IBatchItem
{
    /// <summary>The row count, at least 1.</summary>
    int Rows { get; }

    /// <summary>Determines which calls it can be batched with.</summary>
    BatchGroup Group { get; }

    /// <summary>The priority level; 1 is the highest.</summary>
    int Priority { get; }

    long ArrivedAt { get; }

    /// <summary>The deadline for starting the call, or <see cref="long.MaxValue"/> if it has none.</summary>
    long Deadline { get; }

    /// <summary>Claims the call so that its caller can no longer cancel it. Returns false if it was already cancelled.</summary>
    bool TryTake();
}
