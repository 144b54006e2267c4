namespace OrleansMl.Contracts.Serving;

/// <summary>A model version's predictions for a list of examples.</summary>
public sealed record PredictionResponse
{
    /// <summary>The model.</summary>
    public required string Model { get; init; }

    /// <summary>The version that served the request.</summary>
    public required int Version { get; init; }

    /// <summary>
    /// The ID to use when reporting the outcomes of these predictions, also returned in the <c>X-Prediction-Id</c> header. The
    /// prediction ID is null if no traffic policy routed the request.
    /// </summary>
    public string? PredictionId { get; init; }

    /// <summary>
    /// The feature store snapshot from which features were read. The snapshot is null if the model uses no stored features or the
    /// caller sent all feature values.
    /// </summary>
    public long? FeatureSnapshot { get; init; }

    /// <summary>A summary of the feature store lookups for the request's examples, or null if no feature was looked up.</summary>
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>One prediction per example, in order.</summary>
    public required IReadOnlyList<Prediction> Predictions { get; init; }
}
