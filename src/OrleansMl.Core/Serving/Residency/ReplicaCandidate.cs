namespace OrleansMl.Core.Serving.Residency;

/// <summary>A serving silo as seen from another silo.</summary>
/// <param name="Warm">Whether it has the version in memory, or is loading it for this caller.</param>
/// <param name="Calls">The last known number of running and queued requests.</param>
public readonly record struct ReplicaCandidate(string Name, bool Warm, int Calls);
