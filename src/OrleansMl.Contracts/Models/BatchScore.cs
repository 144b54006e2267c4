namespace OrleansMl.Contracts.Models;

/// <summary>A model version's score on the rows that were appended to its dataset after it was trained, until the next version was.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchScore")]
public sealed record BatchScore
{
    /// <summary>The last dataset version that added rows to the batch.</summary>
    [Id(0)]
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>The number of scored rows.</summary>
    [Id(1)]
    public required long Rows { get; init; }

    /// <summary>The value of <see cref="ModelHistory.BatchMetric"/>.</summary>
    [Id(2)]
    public required double Score { get; init; }

    /// <summary>The earliest version of the model that was trained on this dataset; null if it cannot score these rows.</summary>
    [Id(3)]
    public int? FirstVersion { get; init; }

    /// <summary>That version's score on the same rows, which shows the result of never updating; null if <see cref="FirstVersion"/> is.</summary>
    [Id(4)]
    public double? FirstScore { get; init; }
}
