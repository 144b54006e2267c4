namespace OrleansMl.Contracts.Training;

/// <summary>A comparison of runs scored on the same rows.</summary>
public sealed record RunComparison
{
    /// <summary>The split.</summary>
    public required string Split { get; init; }

    /// <summary>The dataset version that all compared runs used.</summary>
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>The compared runs, in the order in which the request listed them.</summary>
    public required IReadOnlyList<ComparedRun> Runs { get; init; }
}
