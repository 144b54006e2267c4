namespace OrleansMl.Services.Search;

/// <summary>The memory limit of a trial's worker on this silo. A search assumes that other silos have as much.</summary>
public sealed record TrialMemory(long Bytes);
