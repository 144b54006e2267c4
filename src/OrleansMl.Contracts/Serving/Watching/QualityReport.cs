namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The quality of the predictions whose outcomes arrived in a period.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.QualityReport")]
public sealed record QualityReport
{
    /// <summary>The start of the period.</summary>
    [Id(0)]
    public required DateTimeOffset From { get; init; }

    /// <summary>The end of the period.</summary>
    [Id(1)]
    public required DateTimeOffset To { get; init; }

    /// <summary>The number of reported outcomes that were joined with their predictions.</summary>
    [Id(2)]
    public required long Outcomes { get; init; }

    /// <summary>
    /// The quality metrics that apply to the model. A classifier has <c>accuracy</c>, and also <c>logLoss</c>, <c>brier</c> and
    /// <c>calibrationError</c> if it outputs probabilities. A regression model has <c>meanAbsoluteError</c> and
    /// <c>rootMeanSquareError</c>.
    /// </summary>
    [Id(3)]
    public required IReadOnlyList<QualityMetric> Metrics { get; init; }

    /// <summary>
    /// The number of outcomes whose label matched no class of the model. Outcomes with an unmatched label count as wrong predictions
    /// in <see cref="Metrics"/>. This check needs the full list of classes, so the model must output probabilities and have fewer than
    /// 100 classes. For other models, the count is always 0.
    /// </summary>
    [Id(4)]
    public long UnmatchedLabels { get; init; }
}
