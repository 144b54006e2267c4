namespace OrleansMl.Learners.Stores;

/// <summary>The stored state that a set of keys shares.</summary>
/// <param name="Slot">0 for the keys in use, or the number under which they were set aside.</param>
public sealed record StoredRange(int Partition, int Slot, long Position, string State);
