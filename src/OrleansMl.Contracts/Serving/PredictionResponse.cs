namespace OrleansMl.Contracts.Serving;

/// <summary>A model version's predictions for a list of examples.</summary>
public sealed record PredictionResponse
{
    /// <summary>The model.</summary>
    public required string Model { get; init; }

    /// <summary>The version that served the request.</summary>
    public required int Version { get; init; }

    /// <summary>
    /// The ID for reporting these predictions' outcomes, as in the header <c>X-Prediction-Id</c>; null if no traffic policy routed the
    /// request.
    /// </summary>
    public string? PredictionId { get; init; }

    /// <summary>The feature store snapshot from which features were read; null if the model uses none or the caller sent them all.</summary>
    public long? FeatureSnapshot { get; init; }

    /// <summary>A summary of the feature lookup for the examples; null if no feature was looked up.</summary>
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>One prediction per example, in order.</summary>
    public required IReadOnlyList<Prediction> Predictions { get; init; }
}
