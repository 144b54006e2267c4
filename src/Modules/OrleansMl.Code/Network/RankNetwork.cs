using System.Net;
using System.Net.NetworkInformation;
using OrleansMl.Code.Running;

namespace OrleansMl.Code.Network;

/// <summary>How the workers of a group reach each other.</summary>
/// <param name="MasterAddress">The address of rank 0.</param>
/// <param name="Interface">The network interface that this silo's workers use; null if none has the silo's address.</param>
/// <param name="IsPrefix">Whether the name of another interface begins with that name.</param>
internal sealed record RankNetwork(string MasterAddress, string? Interface, bool IsPrefix = false)
{
    public const string TunnelInterface = "oml0";

    private const string Loopback = "lo";

    /// <summary>Returns the network of a silo's workers, or null if the task is not a group.</summary>
    public static RankNetwork? Of(CodeLaunch launch, IPAddress siloAddress)
    {
        if (launch.MasterAddress is null)
            return null;
        if (launch.IsNetworkRestricted)
            return launch.GetSilos().Count > 1
                ? new RankNetwork(GetTunnelAddress(0), TunnelInterface)
                : new RankNetwork($"{IPAddress.Loopback}", Loopback);
        if (IPAddress.IsLoopback(siloAddress))
            return new RankNetwork(launch.MasterAddress, Loopback);

        return OnHost(
            launch.MasterAddress,
            siloAddress,
            [
                .. from adapter in NetworkInterface.GetAllNetworkInterfaces()
                from unicast in adapter.GetIPProperties().UnicastAddresses
                select (adapter.Name, unicast.Address),
            ]
        );
    }

    /// <summary>Selects the interface that has the silo's address.</summary>
    public static RankNetwork OnHost(
        string masterAddress,
        IPAddress siloAddress,
        IReadOnlyList<(string Name, IPAddress Address)> interfaces
    )
    {
        var name = interfaces.FirstOrDefault(other => other.Address.Equals(siloAddress)).Name;
        var isPrefix =
            name is not null
            && interfaces.Any(other =>
                other.Name != name && other.Name.StartsWith(name, StringComparison.Ordinal)
            );
        return new RankNetwork(masterAddress, name, isPrefix);
    }

    /// <summary>Returns the address of the attempt's nth silo in a restricted network. The range is reserved for tests (RFC 2544), so no gateway is in it.</summary>
    public static string GetTunnelAddress(int silo) =>
        $"198.18.{(silo + 1) / 256}.{(silo + 1) % 256}";
}
