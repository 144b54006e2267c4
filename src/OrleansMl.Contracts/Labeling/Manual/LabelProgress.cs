namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The progress of manual labeling on the dataset's newest version. Rows that have the same key are counted as one row.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LabelProgress")]
public sealed record LabelProgress
{
    /// <summary>The dataset version.</summary>
    [Id(0)]
    public required string Dataset { get; init; }

    /// <summary>The number of rows.</summary>
    [Id(1)]
    public required int Rows { get; init; }

    /// <summary>The number of rows that have a label, either assigned manually or read from the <c>known_labels</c> column.</summary>
    [Id(2)]
    public required int Labeled { get; init; }

    /// <summary>The number of rows that have a manual label.</summary>
    [Id(3)]
    public required int Manual { get; init; }

    /// <summary>The number of labeled rows in the test split.</summary>
    [Id(4)]
    public required int Test { get; init; }

    /// <summary>
    /// The number of rows on which the annotators' majority vote is tied. A tied row has no manual label until someone breaks the
    /// tie.
    /// </summary>
    [Id(5)]
    public required int Ties { get; init; }

    /// <summary>The number of unlabeled rows that at least one annotator skipped.</summary>
    [Id(6)]
    public required int Skipped { get; init; }

    /// <summary>The number of rows for which a reviewer set the final label.</summary>
    [Id(7)]
    public required int Reviewed { get; init; }

    /// <summary>The number of labeled rows in each class.</summary>
    [Id(8)]
    public IReadOnlyList<LabelCount> Classes { get; init; } = [];

    /// <summary>
    /// The number of labels that each person assigned, whether as an annotator or as a reviewer. The most active person is listed first.
    /// </summary>
    [Id(9)]
    public IReadOnlyList<LabelCount> Annotators { get; init; } = [];

    /// <summary>Descriptions of problems with the manual labels that need attention.</summary>
    [Id(10)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
