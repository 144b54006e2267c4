namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>The ground truth for one row of a prediction.</summary>
/// <param name="Id">The prediction's id.</param>
/// <param name="Row">The row, from 0.</param>
/// <param name="Version">The version that predicted.</param>
/// <param name="At">When it was predicted.</param>
/// <param name="Label">The true class, or null if <paramref name="Actual"/> applies.</param>
/// <param name="Actual">The true numeric value.</param>
public sealed record GroundTruthOutcome(
    string Id,
    int Row,
    int Version,
    DateTimeOffset At,
    string? Label,
    double? Actual
)
{
    /// <summary>The row's query, if its request held several.</summary>
    public string? Query { get; init; }

    /// <summary>Whether <see cref="Label"/> holds the reported spans as JSON.</summary>
    public bool HasSpans { get; init; }

    /// <summary>When the report arrived; null for a default outcome.</summary>
    public DateTimeOffset? KnownAt { get; init; }

    /// <summary>Whether the outcome replaces an earlier one.</summary>
    public bool IsCorrection { get; init; }

    /// <summary>The key by which the row was found; null if the report named its prediction.</summary>
    public string? Key { get; init; }

    /// <inheritdoc cref="KeyedReport.Id"/>
    public string? ReportId { get; init; }

    /// <summary>The label that the report names, or null.</summary>
    public string? LabelName { get; init; }

    /// <summary>Whether the version predicts another label.</summary>
    public bool IsMismatched { get; init; }

    /// <summary>Whether the row has no outcome and must never get one.</summary>
    public bool IsUnobservable => Label is null && Actual is null;
}
