namespace OrleansMl.Contracts.Serving;

/// <summary>Statistics for one batch size. The counts are of model executions, not requests.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchStatistics")]
public sealed record BatchStatistics
{
    /// <summary>The number of rows per execution; 1 for a version without a batch dimension.</summary>
    [Id(0)]
    public required int BatchSize { get; init; }

    /// <summary>The time spent combining the inputs of requests.</summary>
    [Id(1)]
    public DurationStatistics ComputeInput { get; init; }

    /// <summary>The time spent executing the model.</summary>
    [Id(2)]
    public DurationStatistics ComputeInfer { get; init; }

    /// <summary>The time spent distributing the output rows to requests.</summary>
    [Id(3)]
    public DurationStatistics ComputeOutput { get; init; }
}
