namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The quality of a version's predictions, or of the predictions requested through one alias.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchedQuality")]
public sealed record WatchedQuality
{
    /// <summary>
    /// The model version that served the predictions, or null if this entry groups predictions by <see cref="Reference"/> instead.
    /// </summary>
    [Id(0)]
    public int? Version { get; init; }

    /// <summary>
    /// How the prediction requests named the model version: by alias, by number or as <c>latest</c>. Empty if they specified no version.
    /// Null if this entry groups predictions by <see cref="Version"/>.
    /// </summary>
    [Id(1)]
    public string? Reference { get; init; }

    /// <summary>The aliases that currently point at the version.</summary>
    [Id(2)]
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The prediction quality over all retained time windows.</summary>
    [Id(3)]
    public required QualityReport Total { get; init; }

    /// <summary>
    /// The prediction quality in each time window that has reported outcomes, newest first. The newest time window may still be in
    /// progress.
    /// </summary>
    [Id(4)]
    public required IReadOnlyList<QualityReport> Windows { get; init; }

    /// <summary>
    /// A version's quality by the time of its predictions, newest first. It covers twice the feedback period. Neighboring windows are merged
    /// if there are more than 400.
    /// </summary>
    [Id(5)]
    public IReadOnlyList<QualityReport>? ByPrediction { get; init; }

    /// <summary>The version's main metric on its held-out rows; null if it has none.</summary>
    [Id(6)]
    public LiveMetric? TestScore { get; init; }

    /// <summary>The fraction of the rows in <see cref="ByPrediction"/> that have an outcome, 0 to 1.</summary>
    [Id(7)]
    public double? OutcomeFraction { get; init; }

    /// <summary>The class of all those outcomes, if they have only one.</summary>
    [Id(8)]
    public string? OnlyClass { get; init; }

    /// <summary>
    /// With continuous training, the outcomes that <see cref="Total"/> and <see cref="ByPrediction"/> leave out for now, because they are
    /// only the early ones of their period. Null if there are none.
    /// </summary>
    [Id(9)]
    public long? EarlyOutcomes { get; init; }
}
