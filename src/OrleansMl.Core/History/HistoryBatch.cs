namespace OrleansMl.Core.History;

/// <summary>Rows that one process adds to the history.</summary>
/// <param name="Writer">The process's unique ID.</param>
/// <param name="Sequence">The batch's number. A writer sends the next one only after this one is stored.</param>
/// <param name="At">The current time.</param>
/// <param name="Rows">The rows, at most one per subject, range and step.</param>
public sealed record HistoryBatch(
    string Writer,
    long Sequence,
    DateTimeOffset At,
    IReadOnlyList<HistoryRow> Rows
);
