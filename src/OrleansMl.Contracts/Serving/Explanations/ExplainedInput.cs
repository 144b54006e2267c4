namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>One input of a stored prediction.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ExplainedInput")]
public sealed record ExplainedInput
{
    /// <summary>The input's column, or the name of a feature.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The value that the version received, as text; null if it was missing. A protected column has its pseudonym.</summary>
    [Id(1)]
    public string? Value { get; init; }

    /// <summary>How much the input raised the explained value; null if there are no contributions. For a vector or a text, it is the sum over its parts.</summary>
    [Id(2)]
    public double? Contribution { get; init; }
}
