namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>Progressive scores of the events whose keys had a certain age.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AgeScore")]
public sealed record AgeScore
{
    /// <summary>The number of events that the keys had learned before, such as <c>5-19</c>, or <c>all</c>.</summary>
    [Id(0)]
    public required string Age { get; init; }

    /// <summary>The number of scored events.</summary>
    [Id(1)]
    public long Events { get; init; }

    /// <summary>The shared model's score.</summary>
    [Id(2)]
    public double Shared { get; init; }

    /// <summary>The score with the keys' corrections.</summary>
    [Id(3)]
    public double PerKey { get; init; }
}
