namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The execution statistics of a model version for one batch size. Each count is a number of model executions, not of requests.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchStatistics")]
public sealed record BatchStatistics
{
    /// <summary>The number of rows per model execution, or 1 for a model version without a batch dimension.</summary>
    [Id(0)]
    public required int BatchSize { get; init; }

    /// <summary>The time spent combining the inputs of several requests into one batch.</summary>
    [Id(1)]
    public DurationStatistics ComputeInput { get; init; }

    /// <summary>The time spent executing the model.</summary>
    [Id(2)]
    public DurationStatistics ComputeInfer { get; init; }

    /// <summary>The time spent splitting a batch's output into one response per request.</summary>
    [Id(3)]
    public DurationStatistics ComputeOutput { get; init; }
}
