namespace OrleansMl.Services.Membership;

/// <summary>A link that is down.</summary>
/// <param name="Peer">The other end; null for the database.</param>
internal sealed record LinkFault(SiloAddress Silo, SiloAddress? Peer, TimeSpan Duration);
