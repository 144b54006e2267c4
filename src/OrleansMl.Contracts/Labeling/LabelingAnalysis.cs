using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Labeling;

/// <summary>The result of a <c>label-analysis</c> task, which measures how labeling functions vote on the rows of a dataset version.</summary>
public sealed record LabelingAnalysis
{
    /// <summary>The version of the labeling definition that was used, as <c>name@version</c>.</summary>
    public required string Labeling { get; init; }

    /// <summary>The dataset version.</summary>
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>The number of rows.</summary>
    public required long Rows { get; init; }

    /// <summary>The number of rows on which at least one labeling function votes.</summary>
    public long CoveredRows { get; init; }

    /// <summary>The number of rows that have a human label.</summary>
    public long LabeledRows { get; init; }

    /// <summary>The vote statistics of each labeling function.</summary>
    public IReadOnlyList<FunctionAnalysis> Functions { get; init; } = [];

    /// <summary>Pairs of labeling functions whose votes are correlated, and therefore do not count as independent evidence.</summary>
    public IReadOnlyList<CorrelatedFunctions> Correlated { get; init; } = [];

    /// <summary>The labeling functions that had to be run on some or all rows. For all other functions, cached votes were used.</summary>
    public IReadOnlyList<string> Computed { get; init; } = [];

    /// <summary>Warnings and remarks about the analysis. Each entry has one or two sentences.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
