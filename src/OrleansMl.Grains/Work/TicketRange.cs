namespace OrleansMl.Grains.Work;

/// <summary>Consecutive tickets of the pool's queue; both ends are included.</summary>
internal readonly record struct TicketRange(long First, long Last);
