using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>How a prediction is explained.</summary>
[GenerateSerializer]
[Alias("oml.ExplanationMethod")]
public enum ExplanationMethod
{
    /// <summary>A feature's contribution is the decrease in the output when only that feature is replaced by its baseline value.</summary>
    [JsonStringEnumMemberName("occlusion")]
    Occlusion = 0,

    /// <summary>Estimates Shapley values by averaging each feature's marginal contribution over random orderings of the features.</summary>
    [JsonStringEnumMemberName("shapley-sampling")]
    ShapleySampling = 1,

    /// <summary>
    /// Exact Shapley values, for boosted trees only. For regression, the Shapley values have the same unit as the model's output. For
    /// classification, the Shapley values are on the scale of the raw scores (log-odds for binary classification).
    /// </summary>
    [JsonStringEnumMemberName("shapley")]
    Shapley = 2,
}
