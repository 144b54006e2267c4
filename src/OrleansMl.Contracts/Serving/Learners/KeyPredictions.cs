namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The predictions for one key.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.KeyPredictions")]
public sealed record KeyPredictions
{
    /// <summary>One prediction per row, in order.</summary>
    [Id(0)]
    public required IReadOnlyList<KeyPrediction> Predictions { get; init; }
}
