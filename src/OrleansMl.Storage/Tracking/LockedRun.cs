namespace OrleansMl.Storage.Tracking;

/// <summary>A run whose row the current transaction holds.</summary>
internal sealed record LockedRun(long Seq, string Id, long Experiment, bool IsDeleted);
