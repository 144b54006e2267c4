using OrleansMl.Core.Training.Jobs.Scoring;

namespace OrleansMl.Core.Training.Jobs.Checks;

/// <summary>Runs a batch through a graph, as scoring jobs and frozen encoders do. The result is its FP32 outputs.</summary>
/// <param name="Model">The graph.</param>
/// <param name="InputsPath">The tensor file with the batch.</param>
public sealed record ScoringCheckJob(ScoringModel Model, string InputsPath) : AcceleratorCheckJob;
