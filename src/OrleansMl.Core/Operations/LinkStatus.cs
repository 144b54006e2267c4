using OrleansMl.Contracts.Operations;

namespace OrleansMl.Core.Operations;

/// <summary>What one silo knows about the cluster's network links.</summary>
public sealed record LinkStatus
{
    /// <summary>The links that have been down for longer than a failover takes.</summary>
    public IReadOnlyList<BrokenLink> Broken { get; init; } = [];

    /// <summary>The links for which the cluster recently removed a silo that has not returned.</summary>
    public IReadOnlyList<BrokenLink> Evictions { get; init; } = [];

    /// <summary>The reason why requests may get stuck, or null.</summary>
    public string? Outage { get; init; }

    /// <summary>The reason why this silo must not serve requests, or null.</summary>
    public string? CutOff { get; init; }

    /// <summary>The silos that remain Orleans members, but have given up OrleansMl's grains and tasks.</summary>
    public IReadOnlyList<SiloAddress> Suspended { get; init; } = [];

    /// <summary>Whether this silo is among <see cref="Suspended"/>.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>Whether this silo cannot reach the database.</summary>
    public bool LacksDatabase { get; init; }

    /// <summary>How long other silos may have been taking over this silo's work. Zero while its membership is confirmed.</summary>
    public TimeSpan Unconfirmed { get; init; }
}
