namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A request to pause a group.</summary>
public sealed record PauseRequest
{
    /// <summary>A human-readable reason for the pause.</summary>
    public string Reason { get; init; } = "";
}
