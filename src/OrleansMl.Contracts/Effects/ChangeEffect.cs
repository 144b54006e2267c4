namespace OrleansMl.Contracts.Effects;

/// <summary>How a change to a model, dataset or definition affects one of its dependents.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ChangeEffect")]
public sealed record ChangeEffect
{
    /// <summary>The dependent, such as <c>learner 'users' of topic 'ratings'</c>.</summary>
    [Id(0)]
    public required string Dependent { get; init; }

    /// <summary>One of the <see cref="ChangeOutcomes"/>.</summary>
    [Id(1)]
    public required string Outcome { get; init; }

    /// <summary>What happens to the dependent and why, in full sentences.</summary>
    [Id(2)]
    public required string Message { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Dependent}: {Message}";
}
