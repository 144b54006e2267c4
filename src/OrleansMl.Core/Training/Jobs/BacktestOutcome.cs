using OrleansMl.Contracts.Serving.Backtests;

namespace OrleansMl.Core.Training.Jobs;

/// <summary>The result of a <see cref="BacktestJob"/>.</summary>
/// <param name="RowsPath">The file that becomes <see cref="BacktestResult.RowsFile"/>.</param>
public sealed record BacktestOutcome(BacktestResult Result, string RowsPath) : WorkerOutcome;
