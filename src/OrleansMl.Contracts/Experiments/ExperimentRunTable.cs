namespace OrleansMl.Contracts.Experiments;

/// <summary>A table that compares the parameters and metrics of several experiment runs.</summary>
public sealed record ExperimentRunTable
{
    /// <summary>The runs.</summary>
    public required IReadOnlyList<ExperimentRun> Runs { get; init; }

    /// <summary>
    /// The names of the parameters that differ between the table's runs, including parameters that some runs lack. The list starts with the parameters used for sorting or filtering.
    /// </summary>
    public required IReadOnlyList<string> DifferingParams { get; init; }

    /// <summary>
    /// The names of all metrics that the table's runs have logged. The list starts with the metrics used for sorting or filtering. Metrics on held-out data come next.
    /// </summary>
    public required IReadOnlyList<string> Metrics { get; init; }

    /// <summary>Remarks about the result, such as a warning that you sorted by a key that none of the runs logged.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The offset of the next page; null on the last page.</summary>
    public int? Next { get; init; }
}
