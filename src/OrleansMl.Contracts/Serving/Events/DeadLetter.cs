namespace OrleansMl.Contracts.Serving.Events;

/// <summary>An event that a consumer group failed to process and set aside for a later retry.</summary>
public sealed record DeadLetter
{
    /// <summary>The dead letter's ID in the group: <c>PARTITION-POSITION</c>.</summary>
    public required string Id { get; init; }

    /// <summary>The event.</summary>
    public required EventRecord Event { get; init; }

    /// <summary>The number of failed attempts.</summary>
    public required int Tries { get; init; }

    /// <summary>The error of the last attempt.</summary>
    public required string Error { get; init; }

    /// <summary>When the event became a dead letter.</summary>
    public required DateTimeOffset DeadAt { get; init; }

    /// <summary>Whether a retry is pending.</summary>
    public bool Retrying { get; init; }
}
