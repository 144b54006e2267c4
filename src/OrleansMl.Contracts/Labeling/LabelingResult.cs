using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Labeling;

/// <summary>The result of a <c>label</c> task, which writes a dataset version with probabilistic labels.</summary>
public sealed record LabelingResult
{
    /// <summary>The labeled dataset version.</summary>
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>The version of the labeling definition that was used, as <c>name@version</c>.</summary>
    public required string Labeling { get; init; }

    /// <summary>The dataset version whose rows were labeled.</summary>
    public required DatasetVersionId Source { get; init; }

    /// <summary>The label column.</summary>
    public required string Label { get; init; }

    /// <summary>The number of rows in the labeled dataset.</summary>
    public required long Rows { get; init; }

    /// <summary>The number of rows that have a human label.</summary>
    public long HumanRows { get; init; }

    /// <summary>The number of rows whose label was inferred from the votes of labeling functions.</summary>
    public long FunctionRows { get; init; }

    /// <summary>The number of source rows that have neither a labeling function's vote nor a human label.</summary>
    public long UncoveredRows { get; init; }

    /// <summary>The number of labeled rows in each class. Each row is counted under its most probable class.</summary>
    public IReadOnlyDictionary<string, long> Classes { get; init; } =
        new Dictionary<string, long>();

    /// <summary>
    /// The label model that combined the labeling functions' votes: <c>majority</c>, <c>generative</c> or <c>weighted</c>. Null if there
    /// were no votes to combine.
    /// </summary>
    public string? LabelModel { get; init; }

    /// <summary>Why this label model was chosen.</summary>
    public string? Reason { get; init; }

    /// <summary>The scores of the candidate label models; empty if there were too few human labels to compare the candidates.</summary>
    public IReadOnlyList<LabelModelCandidate> Scores { get; init; } = [];

    /// <summary>Pairs of labeling functions whose votes are correlated, and therefore do not count as independent evidence.</summary>
    public IReadOnlyList<CorrelatedFunctions> Correlated { get; init; } = [];

    /// <summary>The number of labeling functions.</summary>
    public int Functions { get; init; }

    /// <summary>The labeling functions that had to be run on some or all rows. For all other functions, cached votes were used.</summary>
    public IReadOnlyList<string> Computed { get; init; } = [];

    /// <summary>
    /// Whether the task reused an existing dataset version because its inputs had not changed. The client libraries set this property if
    /// the task's <c>ReusedFromId</c> is not null.
    /// </summary>
    public bool IsReused { get; init; }

    /// <summary>Warnings and remarks about the generated labels. Each entry has one or two sentences.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
