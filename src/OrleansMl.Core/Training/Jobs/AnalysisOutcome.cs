namespace OrleansMl.Core.Training.Jobs;

/// <summary>The result of an <see cref="AnalysisJob"/>.</summary>
/// <param name="ResultPath">The file with the analysis's result, as JSON.</param>
public sealed record AnalysisOutcome(string ResultPath) : WorkerOutcome;
