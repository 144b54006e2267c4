namespace OrleansMl.Core.Work;

/// <summary>The demand for one accelerator. An autoscaler should provide the sum of both numbers.</summary>
/// <param name="Queued">The slots that queued tasks could lease within their projects' quotas.</param>
/// <param name="Busy">The slots that are leased.</param>
public readonly record struct SlotDemand(int Queued, int Busy);
