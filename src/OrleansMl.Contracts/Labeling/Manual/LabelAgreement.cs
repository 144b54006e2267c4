namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>Inter-annotator agreement. Skips and review decisions do not count.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelAgreement")]
public sealed record LabelAgreement
{
    /// <summary>The number of rows that at least two people labeled.</summary>
    [Id(0)]
    public required int Rows { get; init; }

    /// <summary>The number of rows to which people gave different labels.</summary>
    [Id(1)]
    public required int Conflicts { get; init; }

    /// <summary>Krippendorff's alpha for nominal data: 1 is perfect agreement, 0 is chance. Null if no row was labeled twice, or if all compared labels are the same class.</summary>
    [Id(2)]
    public double? Alpha { get; init; }

    /// <summary>The pairs of people with rows in common, most rows first.</summary>
    [Id(3)]
    public IReadOnlyList<AnnotatorPair> Pairs { get; init; } = [];

    /// <summary>Limits of these statistics.</summary>
    [Id(4)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
