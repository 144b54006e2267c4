using OrleansMl.Contracts.Training.Diagnostics;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>The diagnostics that a worker sends to its silo. They replace earlier ones.</summary>
/// <param name="Diagnostics">The findings.</param>
/// <param name="HistoryPath">The file with the run's <see cref="TrainingHistory"/>; null while the run continues.</param>
public sealed record DiagnosticsUpdate(TrainingDiagnostics Diagnostics, string? HistoryPath = null);
