namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The agreement of two people on the rows that both labeled.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AnnotatorPair")]
public sealed record AnnotatorPair
{
    /// <summary>One person.</summary>
    [Id(0)]
    public required string First { get; init; }

    /// <summary>The other person.</summary>
    [Id(1)]
    public required string Second { get; init; }

    /// <summary>The number of rows that both labeled.</summary>
    [Id(2)]
    public required int Rows { get; init; }

    /// <summary>The fraction of those rows with the same label.</summary>
    [Id(3)]
    public required double Agreement { get; init; }

    /// <summary>Cohen's kappa; null if both always chose the same single class.</summary>
    [Id(4)]
    public double? Kappa { get; init; }
}
