namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>A comparison of two versions in an experiment.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.VersionComparison")]
public sealed record VersionComparison
{
    /// <summary>The model.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The experiment.</summary>
    [Id(1)]
    public required long Experiment { get; init; }

    /// <summary>The baseline version.</summary>
    [Id(2)]
    public required int Baseline { get; init; }

    /// <summary>The candidate version.</summary>
    [Id(3)]
    public required int Candidate { get; init; }

    /// <summary>The confidence level of the intervals and of <see cref="MetricComparison.Significant"/>.</summary>
    [Id(4)]
    public required double Confidence { get; init; }

    /// <summary>The metrics for which both versions have at least two observations.</summary>
    [Id(5)]
    public required IReadOnlyList<MetricComparison> Metrics { get; init; }

    /// <summary>When the experiment ended, or null if it is still running.</summary>
    [Id(6)]
    public DateTimeOffset? EndedAt { get; init; }
}
