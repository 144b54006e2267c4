namespace OrleansMl.Contracts.Training;

/// <summary>The metrics of a run at one step.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.MetricPoint")]
public sealed record MetricPoint
{
    /// <summary>The optimizer step after which the metrics were measured.</summary>
    [Id(0)]
    public required long Step { get; init; }

    /// <summary>The epoch to which the step belongs, counted from 1.</summary>
    [Id(1)]
    public required int Epoch { get; init; }

    /// <summary>The series to which the point belongs: <c>step</c>, <c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    [Id(2)]
    public required string Series { get; init; }

    /// <summary>
    /// The training time up to this point, in seconds. If the run resumed from a checkpoint, the training that led up to the checkpoint
    /// is included.
    /// </summary>
    [Id(3)]
    public required double ElapsedSeconds { get; init; }

    /// <summary>
    /// The metric values by name, such as <c>loss</c>, <c>accuracy</c>, <c>macro_f1</c>, <c>roc_auc</c>, <c>mae</c>, <c>rmse</c>, <c>r2</c>
    /// or <c>learning_rate</c>.
    /// </summary>
    [Id(4)]
    public required IReadOnlyDictionary<string, double> Values { get; init; }
}
