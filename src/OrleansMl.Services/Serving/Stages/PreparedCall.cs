using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Serving.Stages;

/// <summary>A routed request on its way through the stages.</summary>
public readonly record struct PreparedCall(InferenceRoute Route, InferenceRequest Request)
{
    /// <summary>The snapshot from which features were read; null if none were.</summary>
    public long? FeatureSnapshot { get; init; }

    /// <summary>How those features were joined.</summary>
    public FeatureJoinSummary? Features { get; init; }
}
