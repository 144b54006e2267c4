using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Labeling;

/// <summary>The dataset version with probabilistic labels that a <c>label</c> task wrote.</summary>
public sealed record LabelingResult
{
    /// <summary>The labeled dataset version.</summary>
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>The labeling's version, <c>name@version</c>.</summary>
    public required string Labeling { get; init; }

    /// <summary>The dataset version whose rows were labeled.</summary>
    public required DatasetVersionId Source { get; init; }

    /// <summary>The label column.</summary>
    public required string Label { get; init; }

    /// <summary>The number of rows in the labeled dataset.</summary>
    public required long Rows { get; init; }

    /// <summary>The rows with a label from people.</summary>
    public long HumanRows { get; init; }

    /// <summary>The rows that the label model labeled from votes.</summary>
    public long FunctionRows { get; init; }

    /// <summary>The source rows with neither a vote nor a label from people.</summary>
    public long UncoveredRows { get; init; }

    /// <summary>The number of labeled rows by most probable class.</summary>
    public IReadOnlyDictionary<string, long> Classes { get; init; } =
        new Dictionary<string, long>();

    /// <summary>The label model: <c>majority</c>, <c>generative</c> or <c>weighted</c>; null if the labeling has no votes.</summary>
    public string? LabelModel { get; init; }

    /// <summary>Why this label model was chosen.</summary>
    public string? Reason { get; init; }

    /// <summary>The candidates' scores; empty if there were too few labels from people to compare them.</summary>
    public IReadOnlyList<LabelModelCandidate> Scores { get; init; } = [];

    /// <summary>Pairs of functions that do not provide independent evidence.</summary>
    public IReadOnlyList<CorrelatedFunctions> Correlated { get; init; } = [];

    /// <summary>The number of labeling functions.</summary>
    public int Functions { get; init; }

    /// <summary>The functions that had to be computed for some or all rows. The votes of functions that are not listed came from the cache.</summary>
    public IReadOnlyList<string> Computed { get; init; } = [];

    /// <summary>True if the task returned the existing dataset version because its inputs were unchanged. The client libraries set this property if the task has a <c>ReusedFromId</c>.</summary>
    public bool IsReused { get; init; }

    /// <summary>Warnings and remarks, one sentence or two per entry.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
