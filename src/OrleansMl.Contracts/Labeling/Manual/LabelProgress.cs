namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The state of manual labeling in the dataset's newest version. Rows with the same key count once.</summary>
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

    /// <summary>Rows with a label, manual or from the <c>known_labels</c> column.</summary>
    [Id(2)]
    public required int Labeled { get; init; }

    /// <summary>Rows with a manual label.</summary>
    [Id(3)]
    public required int Manual { get; init; }

    /// <summary>Labeled rows of the test split.</summary>
    [Id(4)]
    public required int Test { get; init; }

    /// <summary>Rows whose most frequent labels are tied. They have no manual label until someone breaks the tie.</summary>
    [Id(5)]
    public required int Ties { get; init; }

    /// <summary>Unlabeled rows that someone skipped.</summary>
    [Id(6)]
    public required int Skipped { get; init; }

    /// <summary>Rows with a review decision.</summary>
    [Id(7)]
    public required int Reviewed { get; init; }

    /// <summary>Labeled rows per class.</summary>
    [Id(8)]
    public IReadOnlyList<LabelCount> Classes { get; init; } = [];

    /// <summary>Labels and review decisions per person, most first.</summary>
    [Id(9)]
    public IReadOnlyList<LabelCount> Annotators { get; init; } = [];

    /// <summary>Problems that need attention.</summary>
    [Id(10)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
