using Orleans.Services;

namespace OrleansMl.Services.Membership;

/// <summary>A per-silo grain service that responds to the probes of other silos.</summary>
[Alias("oml.ILinkService")]
internal interface ILinkService : IGrainService
{
    /// <summary>Returns this silo's report, or null if it knows that the caller was declared dead.</summary>
    [Alias("Probe")]
    Task<LinkReport?> ProbeAsync(SiloAddress caller, CancellationToken cancellationToken);
}
