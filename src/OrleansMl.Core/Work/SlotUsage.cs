namespace OrleansMl.Core.Work;

/// <summary>A project's cumulative use of one kind of slot. Part of the pool's persistent state.</summary>
/// <param name="Project">The project.</param>
/// <param name="Accelerator"><c>cpu</c>, <c>cuda</c>, or a task kind that has slots of its own.</param>
/// <param name="Seconds">The slot-seconds leased so far.</param>
/// <param name="LastLease">The number of the project's latest lease. Projects that hold equally many slots take turns by it.</param>
public sealed record SlotUsage(string Project, string Accelerator, double Seconds, long LastLease);
