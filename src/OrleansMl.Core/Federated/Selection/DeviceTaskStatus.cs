namespace OrleansMl.Core.Federated.Selection;

/// <summary>How a task stands by this silo's book.</summary>
public enum DeviceTaskStatus
{
    /// <summary>Its round, or for buffered rounds a later one, takes its update.</summary>
    Open = 0,

    /// <summary>Its round is over.</summary>
    Closed = 1,

    /// <summary>Rounds are buffered, and its base is older than they take.</summary>
    Outdated = 2,

    /// <summary>The book doesn't say: this silo may not have heard of the round yet, or no longer know it.</summary>
    Unknown = 3,
}
