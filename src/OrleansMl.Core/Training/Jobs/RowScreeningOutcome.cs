using OrleansMl.Contracts.Datasets.Screening;

namespace OrleansMl.Core.Training.Jobs;

/// <summary>The result of a <see cref="RowScreeningJob"/>.</summary>
/// <param name="Result">The summary.</param>
/// <param name="RowsPath">The CSV file with the ranking of all rows.</param>
/// <param name="RemovedPath">The file with the numbers of the rows that a cleaned dataset leaves out, as a JSON array.</param>
public sealed record RowScreeningOutcome(
    ScreeningResult Result,
    string RowsPath,
    string RemovedPath
) : WorkerOutcome;
