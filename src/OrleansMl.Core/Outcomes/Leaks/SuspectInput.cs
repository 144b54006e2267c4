namespace OrleansMl.Core.Outcomes.Leaks;

/// <summary>An input that nearly determines the label in training, and that has not varied in any request so far.</summary>
public sealed record SuspectInput(string Column)
{
    public const int MinRequests = 50;

    /// <summary>A hash of its one value; null before the first request.</summary>
    public long? Value { get; init; }

    public long Requests { get; init; }

    /// <summary>After this many requests, a cycle compares the value with the training rows.</summary>
    public long Needed { get; init; } = MinRequests;
}
