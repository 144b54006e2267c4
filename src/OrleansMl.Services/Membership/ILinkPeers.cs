namespace OrleansMl.Services.Membership;

/// <summary>The cluster as the <see cref="LinkMonitor"/> needs it.</summary>
internal interface ILinkPeers
{
    SiloAddress Self { get; }

    /// <summary>The active silos that respond to probes, with their names. It always includes this silo.</summary>
    IReadOnlyDictionary<SiloAddress, string> Members { get; }

    /// <inheritdoc cref="ILinkService.ProbeAsync"/>
    Task<LinkReport?> ProbeAsync(SiloAddress silo);

    /// <summary>Declares another silo dead.</summary>
    Task EvictAsync(SiloAddress silo);

    /// <summary>Reloads the membership. Orleans ends this process if it finds the silo dead.</summary>
    Task RefreshAsync(CancellationToken cancellationToken);
}
