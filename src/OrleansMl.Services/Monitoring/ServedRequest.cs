using OrleansMl.Core.Serving.Prediction;

namespace OrleansMl.Services.Monitoring;

/// <summary>What continuous training stores of a request.</summary>
/// <param name="Inputs">The model's inputs, with their features.</param>
/// <param name="Key">The column by which outcomes are reported, or null.</param>
internal sealed record ServedRequest(InferenceCall Call, TensorCopy Inputs, string? Key);
