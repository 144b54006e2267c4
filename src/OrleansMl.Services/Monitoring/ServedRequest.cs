using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Serving.Prediction;

namespace OrleansMl.Services.Monitoring;

/// <summary>What continuous training stores of a request.</summary>
/// <param name="Inputs">The model's inputs, with their features.</param>
internal sealed record ServedRequest(
    InferenceCall Call,
    TensorCopy Inputs,
    RetrainingPolicy Policy
);
