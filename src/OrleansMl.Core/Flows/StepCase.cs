namespace OrleansMl.Core.Flows;

/// <summary>The outcome that a step requires of its dependencies.</summary>
public enum StepCase
{
    /// <summary>All succeeded.</summary>
    Succeeded = 0,

    /// <summary>At least one did not succeed.</summary>
    Failed = 1,

    /// <summary>All finished, with any outcome.</summary>
    Ended = 2,
}
