namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>What decides which of a key's predictions a report is about.</summary>
/// <param name="Id">The ID that the report keeps across retries, or null.</param>
public sealed record KeyedReport(
    string Key,
    string? Id,
    string? Label,
    double? Actual,
    bool IsCorrection
)
{
    /// <summary>Checks whether a version predicts the label that the report names; null if all do.</summary>
    public Func<int, bool>? Fits { get; init; }
}
