namespace OrleansMl.Contracts.Labeling;

/// <summary>A version of a labeling function: a rule that votes for a class or abstains.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelingFunction")]
public sealed record LabelingFunction
{
    /// <summary>The name under which the labeling definition lists this function.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>
    /// The function's ID in the form <c>LABELING:FUNCTION@VERSION</c>, such as <c>spam:has_link@2</c>. The part before the colon is the
    /// name of the labeling definition that contains the function.
    /// </summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>The kind of labeling function: <c>sql</c>, <c>keywords</c>, <c>regex</c>, <c>lookup</c>, <c>model</c> or <c>column</c>.</summary>
    [Id(2)]
    public required string Kind { get; init; }

    /// <summary>A one-line description of the rule.</summary>
    [Id(3)]
    public required string Text { get; init; }

    /// <summary>The complete rule as JSON. Functions with the same definition cast the same votes.</summary>
    [Id(4)]
    public required string Definition { get; init; }
}
