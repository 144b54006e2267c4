namespace OrleansMl.Core.Work;

/// <summary>Lease timeouts.</summary>
/// <param name="Expiry">The time after which an unrenewed lease is lost and a silent silo gets no tasks.</param>
/// <param name="IdleGrace">How long a newly leased slot may still report itself idle, since its report can race with the start.</param>
public sealed record SlotLeasingRules(TimeSpan Expiry, TimeSpan IdleGrace);
