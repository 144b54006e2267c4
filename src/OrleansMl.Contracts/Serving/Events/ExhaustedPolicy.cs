namespace OrleansMl.Contracts.Serving.Events;

/// <summary>What a subscription does with an event that still fails after the last allowed attempt.</summary>
public enum ExhaustedPolicy
{
    /// <summary>The event becomes a dead letter, and the subscription continues with the partition's next event.</summary>
    DeadLetter,

    /// <summary>The subscription pauses at the failed event, so that no event is skipped.</summary>
    Pause,
}
