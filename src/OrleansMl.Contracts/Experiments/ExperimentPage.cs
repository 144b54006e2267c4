namespace OrleansMl.Contracts.Experiments;

/// <summary>A page of experiments, newest first.</summary>
public sealed record ExperimentPage
{
    /// <summary>The experiments.</summary>
    public required IReadOnlyList<ExperimentSummary> Items { get; init; }

    /// <summary>The offset of the next page; null on the last page.</summary>
    public int? Next { get; init; }
}
