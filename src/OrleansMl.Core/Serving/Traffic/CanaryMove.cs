namespace OrleansMl.Core.Serving.Traffic;

/// <summary>A canary's next action.</summary>
public enum CanaryMove
{
    /// <summary>Stay at the current step.</summary>
    Hold = 0,

    /// <summary>Advance to the next step.</summary>
    Advance = 1,

    /// <summary>Move the alias to the candidate.</summary>
    Promote = 2,

    /// <summary>Return all traffic to the stable version.</summary>
    RollBack = 3,

    /// <summary>Leave the alias on the candidate and stop monitoring.</summary>
    Settle = 4,

    /// <summary>End the canary because the alias was moved externally, and leave the alias alone.</summary>
    GiveWay = 5,
}
