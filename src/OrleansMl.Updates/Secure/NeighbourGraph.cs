using System.Buffers.Binary;
using System.Security.Cryptography;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// The pairwise masking graph: a Harary graph over a random permutation of the devices (Bell et al. 2020, algorithm 2). Each device's
/// neighbors are the degree/2 devices on either side in a ring. Immutable, and deterministic for given devices and seed.
/// </summary>
public sealed class NeighbourGraph
{
    private readonly int[][] _neighbours;

    /// <summary>Builds the graph.</summary>
    /// <param name="devices">The distinct device numbers, in ascending order.</param>
    /// <param name="degree">The number of neighbors per device: even, or all other devices.</param>
    /// <param name="seed">The permutation's seed, which must be unpredictable until the device set is fixed.</param>
    public NeighbourGraph(IReadOnlyList<long> devices, int degree, ReadOnlySpan<byte> seed)
    {
        ArgumentNullException.ThrowIfNull(devices);
        var count = devices.Count;
        if (degree < 1 || degree >= count || (degree % 2 != 0 && degree != count - 1))
            throw new ArgumentOutOfRangeException(
                nameof(degree),
                degree,
                Invariant(
                    $"the number of neighbours per device must be {count - 1} (all other devices), or a positive even number less than {count - 1}"
                )
            );
        Degree = degree;
        _neighbours = new int[count][];
        if (degree == count - 1)
        {
            for (var i = 0; i < count; i++)
                _neighbours[i] = [.. Enumerable.Range(0, count).Where(j => j != i)];
            return;
        }
        var ring = Order(devices, seed);
        for (var place = 0; place < count; place++)
        {
            var found = new int[degree];
            for (var i = 0; i < degree / 2; i++)
            {
                found[2 * i] = ring[(place + i + 1) % count];
                found[2 * i + 1] = ring[(place - i - 1 + count) % count];
            }
            Array.Sort(found);
            _neighbours[ring[place]] = found;
        }
    }

    /// <summary>Neighbors of each device.</summary>
    public int Degree { get; }

    /// <summary>Returns the indexes of a device's neighbors in the device list, in ascending order.</summary>
    public IReadOnlyList<int> Neighbours(int place) => _neighbours[place];

    /// <summary>Returns a device's index in another's neighbor list, or a negative value if absent.</summary>
    public int PlaceAmong(int neighbour, int of) => Array.BinarySearch(_neighbours[of], neighbour);

    /// <summary>Sorts by a seeded hash, which gives a random permutation with negligible bias.</summary>
    private static int[] Order(IReadOnlyList<long> devices, ReadOnlySpan<byte> seed)
    {
        var keys = new UInt128[devices.Count];
        Span<byte> device = stackalloc byte[sizeof(long)];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        for (var i = 0; i < keys.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(device, devices[i]);
            HMACSHA256.HashData(seed, device, hash);
            keys[i] = BinaryPrimitives.ReadUInt128LittleEndian(hash);
        }
        var order = Enumerable.Range(0, keys.Length).ToArray();
        Array.Sort(keys, order);
        return order;
    }
}
