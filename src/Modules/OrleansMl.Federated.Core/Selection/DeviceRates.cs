using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Limits;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>Rate-limits devices and their networks on this silo, in about 2 MB regardless of their number. Thread-safe.</summary>
public sealed class DeviceRates(
    IOptions<DeviceOptions> options,
    IOptions<LimitOptions> limits,
    TimeProvider time
)
{
    private const int DeviceSlots = 1 << 17;
    private const int NetworkSlots = 1 << 16;
    private readonly RateTable? _devices = Make(options.Value.CheckInsPerSecond, DeviceSlots, time);
    private readonly RateTable? _networks = Make(
        options.Value.NetworkRequestsPerSecond,
        NetworkSlots,
        time
    );
    private readonly RateTable? _all = Make(options.Value.MaxCheckInsPerSecond, 1, time);
    private readonly bool _limitLoopback = limits.Value.LimitLoopback;

    /// <summary>Counts a request against its network's limit.</summary>
    /// <returns>Zero if allowed; otherwise the time until a retry may succeed.</returns>
    public TimeSpan TakeForNetwork(IPAddress? address) =>
        _networks is null || IsFree(address) ? TimeSpan.Zero : _networks.Take(NetworkOf(address!));

    /// <summary>Counts a check-in against the silo-wide limit.</summary>
    /// <returns>Zero if allowed; otherwise the time until a retry may succeed.</returns>
    public TimeSpan TakeForSilo() => _all?.Take(0) ?? TimeSpan.Zero;

    /// <summary>Counts a check-in that got no work.</summary>
    /// <returns>Zero if allowed; otherwise the time until a retry may succeed.</returns>
    public TimeSpan TakeForDevice(long device, IPAddress? address) =>
        _devices is null || IsFree(address) ? TimeSpan.Zero : _devices.Take((ulong)device);

    // As with unauthenticated callers, a local caller is a proxy, a simulation or a test.
    private bool IsFree(IPAddress? address) =>
        address is null || (!_limitLoopback && IPAddress.IsLoopback(address));

    private static RateTable? Make(double perSecond, int slots, TimeProvider time) =>
        perSecond > 0 ? new RateTable(perSecond, slots, time) : null;

    // A site-sized prefix: /24 for IPv4, /48 for IPv6.
    private static ulong NetworkOf(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        if (address.AddressFamily == AddressFamily.InterNetwork || address.IsIPv4MappedToIPv6)
        {
            address.MapToIPv4().TryWriteBytes(bytes, out _);
            return BinaryPrimitives.ReadUInt32BigEndian(bytes) >> 8;
        }
        address.TryWriteBytes(bytes, out _);
        return (BinaryPrimitives.ReadUInt64BigEndian(bytes) >> 16) | (1UL << 63);
    }
}
