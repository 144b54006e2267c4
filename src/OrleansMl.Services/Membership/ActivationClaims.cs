namespace OrleansMl.Services.Membership;

/// <summary>The states that an activation has read. It is a component of the grain's context, and is used only on its scheduler.</summary>
internal sealed class ActivationClaims
{
    /// <summary>The claims by state name.</summary>
    public Dictionary<string, StateClaim> States { get; } = [];

    /// <summary>The timestamp at which the activation was last known to hold all of its claims.</summary>
    public long VerifiedAt { get; set; }

    /// <summary>The latest check, which calls share until it starts.</summary>
    public Task Check { get; set; } = Task.CompletedTask;

    /// <summary>Whether <see cref="Check"/> still waits for its predecessor.</summary>
    public bool IsCheckQueued { get; set; }
}
