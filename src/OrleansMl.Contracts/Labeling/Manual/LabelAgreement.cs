namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>Statistics on inter-annotator agreement. Skipped rows and reviewers' final labels are not counted.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelAgreement")]
public sealed record LabelAgreement
{
    /// <summary>The number of rows that at least two people labeled.</summary>
    [Id(0)]
    public required int Rows { get; init; }

    /// <summary>The number of rows on which annotators disagree.</summary>
    [Id(1)]
    public required int Conflicts { get; init; }

    /// <summary>
    /// Krippendorff's alpha for nominal data, where 1 means perfect agreement and 0 means chance-level agreement. Null if no row was
    /// labeled twice, or if all compared labels are the same class.
    /// </summary>
    [Id(2)]
    public double? Alpha { get; init; }

    /// <summary>The agreement of each pair of annotators who labeled some of the same rows. Pairs with the most rows in common are listed first.</summary>
    [Id(3)]
    public IReadOnlyList<AnnotatorPair> Pairs { get; init; } = [];

    /// <summary>Caveats about the agreement statistics, such as a warning that too few rows were compared.</summary>
    [Id(4)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
