namespace OrleansMl.Contracts.Experiments;

/// <summary>Runs side by side.</summary>
public sealed record ExperimentRunTable
{
    /// <summary>The runs.</summary>
    public required IReadOnlyList<ExperimentRun> Runs { get; init; }

    /// <summary>The parameters whose values differ between these runs, or that only some of them have. Parameters that the query sorts or filters by are listed first.</summary>
    public required IReadOnlyList<string> DifferingParams { get; init; }

    /// <summary>The names of all metrics of these runs. Metrics that the query sorts or filters by are listed first, followed by metrics on held-out data.</summary>
    public required IReadOnlyList<string> Metrics { get; init; }

    /// <summary>Remarks about the result, such as a sort key that no run has.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The offset of the next page; null on the last page.</summary>
    public int? Next { get; init; }
}
