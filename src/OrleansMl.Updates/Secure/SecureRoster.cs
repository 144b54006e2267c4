using System.Security.Cryptography;

namespace OrleansMl.Updates.Secure;

/// <summary>The devices whose keys arrived in time, and their neighbor graph. Derived only from the messages, so it is identical after a failover.</summary>
internal sealed class SecureRoster
{
    /// <summary>The combined size of the encryption public key, the mask public key and the self-mask commitment.</summary>
    public const int KeyBytes = 3 * SecureSecrets.Bytes;

    private readonly NeighbourGraph _graph;
    private readonly byte[][] _keys;

    public SecureRoster(
        SecureGroup group,
        IReadOnlyDictionary<long, SecurePacket> messages,
        long[] devices
    )
    {
        Devices = devices;
        Limits = group.Limits(devices.Length);
        _keys = [.. devices.Select(device => messages[device].Rows("keys", 1, KeyBytes).ToArray())];
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(group.Context());
        foreach (var keys in _keys)
            hash.AppendData(keys);
        _graph = new NeighbourGraph(devices, Limits.Degree, hash.GetHashAndReset());
    }

    public long[] Devices { get; }

    public NeighbourLimits Limits { get; }

    /// <summary>Returns a device's index in <see cref="Devices"/>, or a negative value if its keys did not arrive.</summary>
    public int IndexOf(long device) => Array.BinarySearch(Devices, device);

    public IReadOnlyList<int> Neighbours(int place) => _graph.Neighbours(place);

    /// <summary>Returns the index of a neighbor's share of <paramref name="of"/>'s secrets, or a negative value if it holds none.</summary>
    public int Holder(int neighbour, int of) => _graph.PlaceAmong(neighbour, of);

    public ReadOnlyMemory<byte> Keys(int place) => _keys[place];

    public ReadOnlyMemory<byte> MaskKey(int place) =>
        _keys[place].AsMemory(SecureSecrets.Bytes, SecureSecrets.Bytes);

    public ReadOnlyMemory<byte> Commitment(int place) =>
        _keys[place].AsMemory(2 * SecureSecrets.Bytes);
}
