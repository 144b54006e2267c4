namespace OrleansMl.Federated.Core.Selection;

/// <summary>A task's status according to this silo's offer book.</summary>
public enum DeviceTaskStatus
{
    /// <summary>The task's round (or, if buffered, a later one) accepts its update.</summary>
    Open = 0,

    /// <summary>The task's round has ended.</summary>
    Closed = 1,

    /// <summary>The task's base is too stale for the buffered rounds.</summary>
    Outdated = 2,

    /// <summary>This silo does not know the round yet, or has already evicted it.</summary>
    Unknown = 3,
}
