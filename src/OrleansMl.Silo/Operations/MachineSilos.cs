using Orleans.Runtime;

namespace OrleansMl.Silo.Operations;

/// <summary>Counts co-located silos by address. Containerized silos have their own addresses and CPUs.</summary>
internal sealed class MachineSilos(IClusterMembershipService membership, ILocalSiloDetails here)
{
    private volatile Counted? _last;

    /// <summary>Returns the number of member silos on this machine, including this one.</summary>
    public int Count()
    {
        var members = membership.CurrentSnapshot;
        if (_last is { } last && last.Version == members.Version)
            return last.Silos;
        var silos = members.Members.Values.Count(member =>
            member.Status is SiloStatus.Joining or SiloStatus.Active
            && member.SiloAddress.Endpoint.Address.Equals(here.SiloAddress.Endpoint.Address)
        );
        _last = new(members.Version, Math.Max(1, silos));
        return _last.Silos;
    }

    private sealed record Counted(MembershipVersion Version, int Silos);
}
