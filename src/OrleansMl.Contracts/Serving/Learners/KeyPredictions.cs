namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The predictions for one key.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.KeyPredictions")]
public sealed record KeyPredictions
{
    /// <summary>One prediction per row, in order.</summary>
    [Id(0)]
    public required IReadOnlyList<KeyPrediction> Predictions { get; init; }

    /// <summary>The ID with which to report outcomes; null unless the shared model's traffic policy applies.</summary>
    [Id(1)]
    public Traffic.PredictionId? PredictionId { get; init; }
}
