using OrleansMl.Contracts.Work;

namespace OrleansMl.Console.Work;

/// <summary>A task in a list.</summary>
/// <param name="Waiting">The reason why it waits; null if it is not queued.</param>
/// <param name="Rejection">The reason for its negative result; null if it has none.</param>
internal sealed record TaskRow(
    WorkSummary Task,
    QueueStatus? Waiting = null,
    string? Rejection = null
);
