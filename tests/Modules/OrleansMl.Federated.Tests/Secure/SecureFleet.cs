using System.Buffers.Binary;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

/// <summary>Devices with updates, and what their quantized sum has to be.</summary>
internal sealed class SecureFleet : IDisposable
{
    public const int Levels = 65_536;
    private readonly Dictionary<long, SecureClient> _clients = [];
    private readonly Dictionary<long, IDeviceIdentity> _identities = [];
    private readonly int _elements;

    public SecureFleet(SecureGroup group, int elements, Authority? authority = null)
    {
        Group = group;
        _elements = elements;
        // Numbers with gaps, as in a cohort.
        Devices = [.. Enumerable.Range(0, group.Size).Select(i => 7L + 3 * i)];
        foreach (var device in Devices)
        {
            if (authority is not null)
                _identities[device] = authority.Certify(device);
            _clients[device] = new SecureClient(
                group,
                device,
                Root(device),
                _identities.GetValueOrDefault(device)
            );
        }
    }

    public SecureGroup Group { get; }

    public IReadOnlyList<long> Devices { get; }

    public RingQuantizer Quantizer { get; init; } = new(32, Levels, 1);

    public SecureClient this[long device] => _clients[device];

    public static long WeightOf(long device) => 1 + device % 5;

    /// <summary>The client as another process would find it.</summary>
    public SecureClient Restored(long device) =>
        SecureClient.Restore(
            Group,
            device,
            _clients[device].Save(),
            _identities.GetValueOrDefault(device)
        );

    public float[] UpdateOf(long device)
    {
        var random = new Random((int)device);
        return [.. Enumerable.Range(0, _elements).Select(_ => random.NextSingle() * 2.2f - 1.1f)];
    }

    public byte[] Masked(long device, byte[] answer) =>
        _clients[device].Mask(answer, UpdateOf(device), WeightOf(device), Quantizer);

    /// <summary>Computes the unmasked sum of the devices' quantized updates; the last element is the total weight.</summary>
    public long[] Expected(IEnumerable<long> devices)
    {
        var sum = new long[_elements + 1];
        foreach (var device in devices)
        {
            var update = UpdateOf(device);
            var weight = WeightOf(device);
            for (var i = 0; i < update.Length; i++)
                sum[i] += weight * (long)Math.Round(Math.Clamp(update[i], -1.0, 1.0) * 32_768);
            sum[^1] += weight;
        }
        return sum;
    }

    public long[] Read(RingSum sum)
    {
        var values = new long[_elements + 1];
        sum.Read(0, values);
        return values;
    }

    public RingSum Sum(IEnumerable<byte[]> masked)
    {
        var sum = new RingSum(_elements + 1, Quantizer.RingBits);
        foreach (var update in masked)
            sum.Add(0, update);
        return sum;
    }

    public void Dispose()
    {
        foreach (var client in _clients.Values)
            client.Dispose();
        foreach (var identity in _identities.Values.OfType<IDisposable>())
            identity.Dispose();
    }

    /// <summary>Returns the seed of a device's secrets.</summary>
    public static byte[] Root(long device)
    {
        var root = new byte[32];
        BinaryPrimitives.WriteInt64LittleEndian(root, device);
        return root;
    }
}
