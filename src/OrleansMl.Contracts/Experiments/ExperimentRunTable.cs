namespace OrleansMl.Contracts.Experiments;

/// <summary>Runs side by side.</summary>
public sealed record ExperimentRunTable
{
    /// <summary>The runs.</summary>
    public required IReadOnlyList<ExperimentRun> Runs { get; init; }

    /// <summary>The parameters whose values differ between these runs, or that only some of them have. Those in the sort order or filter come first.</summary>
    public required IReadOnlyList<string> DifferingParams { get; init; }

    /// <summary>The names of all metrics of these runs. Those in the sort order or filter come first, then held-out scores.</summary>
    public required IReadOnlyList<string> Metrics { get; init; }

    /// <summary>Remarks about the result, such as a sort key that no run has.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The offset of the next page; null on the last page.</summary>
    public int? Next { get; init; }
}
