namespace OrleansMl.Contracts.Labeling;

/// <summary>A version of a labeling function: a rule that votes for a class or abstains.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelingFunction")]
public sealed record LabelingFunction
{
    /// <summary>The function's name in this labeling.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The labeling that defines the function, its name there, and its own version: <c>spam:has_link@2</c>.</summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary><c>sql</c>, <c>keywords</c>, <c>regex</c>, <c>lookup</c>, <c>model</c> or <c>column</c>.</summary>
    [Id(2)]
    public required string Kind { get; init; }

    /// <summary>A one-line description of the rule.</summary>
    [Id(3)]
    public required string Text { get; init; }

    /// <summary>The complete rule as JSON. Equal definitions vote alike.</summary>
    [Id(4)]
    public required string Definition { get; init; }
}
