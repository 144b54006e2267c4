using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Runtime.Services;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>Works with any clustering provider, because it uses only Orleans' membership service.</summary>
internal sealed class LinkPeers(
    IServiceProvider services,
    IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    ILocalSiloDetails here
) : GrainServiceClient<ILinkService>(services), ILinkPeers
{
    public SiloAddress Self => here.SiloAddress;

    public IReadOnlyDictionary<SiloAddress, string> Members
    {
        get
        {
            Dictionary<SiloAddress, string> members = new() { [Self] = here.Name };
            foreach (var (silo, member) in membership.CurrentSnapshot.Members)
            {
                // After a network fault or under clock skew, a silo's metadata can be missing for a long time.
                var tags = metadata.GetSiloMetadata(silo).Metadata;
                if (
                    member.Status == SiloStatus.Active
                    && (tags.IsEmpty || tags.ContainsKey(SiloMetadataKeys.ProbesLinks))
                )
                    members[silo] = tags.GetValueOrDefault(SiloMetadataKeys.Name, member.Name);
            }
            return members;
        }
    }

    public Task<LinkReport?> ProbeAsync(SiloAddress silo) =>
        GetGrainService(silo).ProbeAsync(Self, CancellationToken.None);

    public Task EvictAsync(SiloAddress silo) => membership.TryKill(silo);

    public async Task RefreshAsync(CancellationToken cancellationToken) =>
        await membership.Refresh(default, cancellationToken);
}
