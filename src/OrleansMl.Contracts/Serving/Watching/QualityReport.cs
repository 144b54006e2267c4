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

    /// <summary>The number of joined outcomes.</summary>
    [Id(2)]
    public required long Outcomes { get; init; }

    /// <summary>
    /// The applicable metrics: accuracy for classification, plus logLoss, brier and calibrationError if there are probabilities;
    /// meanAbsoluteError and rootMeanSquareError for regression.
    /// </summary>
    [Id(3)]
    public required IReadOnlyList<QualityMetric> Metrics { get; init; }

    /// <summary>
    /// The number of outcomes whose label matched no class of the model. They count as wrong predictions in <see cref="Metrics"/>.
    /// Always 0 for a model without probabilities or with 100 or more classes.
    /// </summary>
    [Id(4)]
    public long UnmatchedLabels { get; init; }
}
