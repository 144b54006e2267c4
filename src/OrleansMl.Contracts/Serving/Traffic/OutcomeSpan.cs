namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A true entity in a text. Its offsets count characters as those of the model's predictions do.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutcomeSpan")]
public sealed record OutcomeSpan
{
    /// <summary>The offset of the first character, from 0.</summary>
    [Id(0)]
    public required int Start { get; init; }

    /// <summary>The offset after the last character.</summary>
    [Id(1)]
    public required int End { get; init; }

    /// <summary>The entity's type, such as <c>PER</c>.</summary>
    [Id(2)]
    public required string Label { get; init; }
}
