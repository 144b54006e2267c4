namespace OrleansMl.Core.Work;

/// <param name="Reason">A human-readable explanation.</param>
public sealed record LostLease(SlotLease Lease, string Reason);
