namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The agreement between two annotators, measured on the rows that both of them labeled.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AnnotatorPair")]
public sealed record AnnotatorPair
{
    /// <summary>The name of the first annotator.</summary>
    [Id(0)]
    public required string First { get; init; }

    /// <summary>The name of the second annotator.</summary>
    [Id(1)]
    public required string Second { get; init; }

    /// <summary>The number of rows that both annotators labeled.</summary>
    [Id(2)]
    public required int Rows { get; init; }

    /// <summary>How often the two annotators agree, as a fraction of the rows that both labeled.</summary>
    [Id(3)]
    public required double Agreement { get; init; }

    /// <summary>
    /// Cohen's kappa for the two annotators. Null if both annotators gave one and the same class to every row, because kappa is then
    /// undefined.
    /// </summary>
    [Id(4)]
    public double? Kappa { get; init; }
}
