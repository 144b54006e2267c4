using OrleansMl.Contracts.Work;

namespace OrleansMl.Services.Comparisons.Shards;

/// <summary>The task that a comparison runs in, which lets it resume and other silos help.</summary>
/// <param name="Report">Receives the number of the dataset's rows that were read.</param>
internal sealed record ComparisonTask(string Id, Func<WorkProgress, Task>? Report = null);
