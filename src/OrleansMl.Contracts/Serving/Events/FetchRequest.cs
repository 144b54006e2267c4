namespace OrleansMl.Contracts.Serving.Events;

/// <summary>An external consumer's request for events.</summary>
public sealed record FetchRequest
{
    /// <summary>The consumer's name within its group, 1 to 200 characters.</summary>
    public required string Consumer { get; init; }

    /// <summary>The maximum number of events, 1 to 1,000. Default 100.</summary>
    public int Max { get; init; } = 100;

    /// <summary>The number of seconds to wait if no event is available, 0 to 60. Default 0.</summary>
    public double WaitSeconds { get; init; }
}
