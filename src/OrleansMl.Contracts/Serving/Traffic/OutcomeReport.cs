namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The observed outcome of a prediction.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutcomeReport")]
public sealed record OutcomeReport
{
    /// <summary>The outcome's ID, used for deduplication. Defaults to the prediction's ID.</summary>
    [Id(0)]
    public string? Id { get; init; }

    /// <summary>The prediction ID from the response (<c>X-Prediction-Id</c>). If omitted, <see cref="Version"/> and <see cref="Id"/> are required.</summary>
    [Id(1)]
    public PredictionId? Prediction { get; init; }

    /// <summary>The version that made the prediction, if the prediction ID is unknown. An outcome without a prediction ID counts towards the current experiment.</summary>
    [Id(2)]
    public int? Version { get; init; }

    /// <summary>The outcome for the traffic policy: 0 or 1 if binary, otherwise a number; higher is better. Optional if <see cref="Label"/> or <see cref="Actual"/> is given.</summary>
    [Id(3)]
    public double? Value { get; init; }

    /// <summary>The ground-truth class, for quality monitoring of the prediction identified by <see cref="Prediction"/>; 1 to 1,000 characters.</summary>
    [Id(4)]
    public string? Label { get; init; }

    /// <summary>The ground-truth number, as an alternative to <see cref="Label"/>.</summary>
    [Id(5)]
    public double? Actual { get; init; }

    /// <summary>The prediction row to which <see cref="Label"/> or <see cref="Actual"/> refers, from 0.</summary>
    [Id(6)]
    public int Row { get; init; }
}
