namespace OrleansMl.Contracts.Serving.Events;

/// <summary>How an event that has exhausted its attempts is handled.</summary>
public enum ExhaustedPolicy
{
    /// <summary>The event becomes a dead letter, and its partition continues with the next event.</summary>
    DeadLetter,

    /// <summary>The subscription pauses at the event, so that no event is skipped.</summary>
    Pause,
}
