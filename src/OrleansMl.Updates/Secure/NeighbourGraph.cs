using System.Buffers.Binary;
using System.Security.Cryptography;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Who masks with whom: a Harary graph over a random order of the devices (Bell et al. 2020, algorithm 2). Everybody's neighbours are the
/// half degree before and after it in a ring. Immutable; the same devices and seed give the same graph.
/// </summary>
public sealed class NeighbourGraph
{
    private readonly int[][] _neighbours;

    /// <summary>Builds it.</summary>
    /// <param name="devices">Their numbers, rising, each once.</param>
    /// <param name="degree">Neighbours of each: even, or all the others.</param>
    /// <param name="seed">What the order follows from; nobody may know it before the devices are known.</param>
    public NeighbourGraph(IReadOnlyList<long> devices, int degree, ReadOnlySpan<byte> seed)
    {
        ArgumentNullException.ThrowIfNull(devices);
        var count = devices.Count;
        if (degree < 1 || degree >= count || (degree % 2 != 0 && degree != count - 1))
            throw new ArgumentOutOfRangeException(
                nameof(degree),
                degree,
                $"the number of neighbours per device must be {count - 1} (all other devices), or a positive even number less than {count - 1}"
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

    /// <summary>Neighbours of each device.</summary>
    public int Degree { get; }

    /// <summary>The places, in the list of devices, of a device's neighbours: rising.</summary>
    public IReadOnlyList<int> Neighbours(int place) => _neighbours[place];

    /// <summary>The place of a device in another's list of neighbours; negative: it isn't one.</summary>
    public int PlaceAmong(int neighbour, int of) => Array.BinarySearch(_neighbours[of], neighbour);

    /// <summary>Sorted by a hash under the seed: a random permutation without a bias to care about.</summary>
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
