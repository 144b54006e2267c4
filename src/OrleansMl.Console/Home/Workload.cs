namespace OrleansMl.Console.Home;

/// <summary>The running and queued work.</summary>
/// <param name="Items">The first few of each kind, running ones first.</param>
/// <param name="Running">The number of all that are running.</param>
/// <param name="Waiting">The number of all that wait.</param>
/// <param name="HasMore">Whether the counts are lower bounds.</param>
public sealed record Workload(
    IReadOnlyList<ActiveWork> Items,
    int Running,
    int Waiting,
    bool HasMore
);
