namespace OrleansMl.Updates.Secure;

/// <summary>The outcome of a device's protocol message.</summary>
public enum StepOutcome
{
    /// <summary>The message was accepted.</summary>
    Accepted,

    /// <summary>An identical message was already accepted.</summary>
    Repeated,

    /// <summary>A different message was already accepted and remains in effect.</summary>
    OtherContent,

    /// <summary>The step is closed.</summary>
    Closed,

    /// <summary>The step isn't open yet.</summary>
    TooEarly,

    /// <summary>The device missed an earlier step.</summary>
    NotMember,
}
