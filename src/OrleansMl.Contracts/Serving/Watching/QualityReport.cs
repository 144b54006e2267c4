namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A model's prediction quality, computed from the ground truth that was reported during one period.</summary>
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
    /// The quality metrics that apply to the model. A classifier has <c>accuracy</c>. If it outputs probabilities, it also has
    /// <c>logLoss</c>, <c>brier</c> and <c>calibrationError</c>. A regression model has <c>meanAbsoluteError</c> and
    /// <c>rootMeanSquareError</c>.
    /// </summary>
    [Id(3)]
    public required IReadOnlyList<QualityMetric> Metrics { get; init; }

    /// <summary>
    /// The number of reported ground-truth labels that are not among the model's classes. They count as wrong predictions in
    /// <see cref="Metrics"/>. Such labels can be detected only if the model outputs probabilities and has fewer than 100 classes. For
    /// other models, the count is always 0.
    /// </summary>
    [Id(4)]
    public long UnmatchedLabels { get; init; }

    /// <summary>All metrics of the model's task, the main one first.</summary>
    [Id(5)]
    public IReadOnlyList<LiveMetric> TaskMetrics
    {
        get => field ?? [];
        init;
    }

    /// <summary>The number of rows that were predicted in the period and stored for their outcomes. Null if outcomes are grouped by arrival.</summary>
    [Id(6)]
    public long? Predictions { get; init; }

    /// <summary>The outcomes of a regression that are placeholders or lie far outside its training labels. The metrics leave them out.</summary>
    [Id(7)]
    public long ImplausibleLabels { get; init; }
}
