using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Labeling;

/// <summary>How the functions of a labeling vote on a dataset version: the result of a <c>label-analysis</c> task.</summary>
public sealed record LabelingAnalysis
{
    /// <summary>The labeling's version, <c>name@version</c>.</summary>
    public required string Labeling { get; init; }

    /// <summary>The dataset version.</summary>
    public required DatasetVersionId Dataset { get; init; }

    /// <summary>The number of rows.</summary>
    public required long Rows { get; init; }

    /// <summary>The rows with at least one vote.</summary>
    public long CoveredRows { get; init; }

    /// <summary>The rows with a label from people.</summary>
    public long LabeledRows { get; init; }

    /// <summary>One entry per function.</summary>
    public IReadOnlyList<FunctionAnalysis> Functions { get; init; } = [];

    /// <summary>Pairs of functions that do not provide independent evidence.</summary>
    public IReadOnlyList<CorrelatedFunctions> Correlated { get; init; } = [];

    /// <summary>The functions that had to be computed for some or all rows. The votes of functions that are not listed came from the cache.</summary>
    public IReadOnlyList<string> Computed { get; init; } = [];

    /// <summary>Warnings and remarks, one sentence or two per entry.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];
}
