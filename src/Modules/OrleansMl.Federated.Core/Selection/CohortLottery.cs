using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>
/// Includes each device in each of a job's draws independently, with the same probability. The draws follow from a secret key, so a silo
/// can tell a device when it is next sampled without knowing the other devices, and the device can sleep until then.
/// </summary>
/// <remarks>
/// Devices and draws form tiles of 32 × 32 cells. A Poisson process that hashing the key and the tile drives marks random cells. Both a
/// draw's devices and a device's draws can therefore be listed quickly, and a higher rate only adds devices to a draw.
/// </remarks>
public sealed class CohortLottery(ReadOnlyMemory<byte> key, double rate)
{
    public const int KeyBytes = 32;

    private const int Side = 32;

    /// <summary>The expected marks in a tile, such that a cell gets at least one with the probability <c>rate</c>.</summary>
    private readonly double _marks = -Math.Log(1 - Math.Min(rate, 1)) * Side * Side;

    /// <summary>Lists a draw's device numbers, from 1 to <paramref name="highest"/> in ascending order.</summary>
    public IReadOnlyList<long> ListDevices(long draw, long highest)
    {
        List<long> devices = [];
        Span<uint> tile = stackalloc uint[Side];
        for (var first = 0L; first <= highest; first += Side)
        {
            Fill(tile, first / Side, draw / Side);
            for (var marked = tile[(int)(draw % Side)]; marked != 0; marked &= marked - 1)
            {
                if (
                    first + BitOperations.TrailingZeroCount(marked) is > 0 and var device
                    && device <= highest
                )
                    devices.Add(device);
            }
        }
        return devices;
    }

    /// <summary>Returns a device's first draw from <paramref name="first"/> to <paramref name="last"/>, or null if there is none.</summary>
    public long? FindDraw(long device, long first, long last)
    {
        Span<uint> tile = stackalloc uint[Side];
        for (var draw = first; draw <= last; draw++)
        {
            if (draw == first || draw % Side == 0)
                Fill(tile, device / Side, draw / Side);
            if ((tile[(int)(draw % Side)] & (1u << (int)(device % Side))) != 0)
                return draw;
        }
        return null;
    }

    /// <summary>Sets one bit per device in each of the tile's draws.</summary>
    private void Fill(Span<uint> tile, long devices, long draws)
    {
        tile.Fill(rate >= 1 ? uint.MaxValue : 0);
        if (rate >= 1)
            return;

        // All inputs have the same length, so a prefixed key makes the hash a pseudorandom function.
        Span<byte> input = stackalloc byte[KeyBytes + (3 * sizeof(long))];
        Span<byte> hash = stackalloc byte[SHA512.HashSizeInBytes];
        key.Span.CopyTo(input);
        BinaryPrimitives.WriteInt64LittleEndian(input[KeyBytes..], devices);
        BinaryPrimitives.WriteInt64LittleEndian(input[(KeyBytes + sizeof(long))..], draws);

        var elapsed = 0.0;
        for (var block = 0L; ; block++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(
                input[(KeyBytes + (2 * sizeof(long)))..],
                block
            );
            SHA512.HashData(input, hash);
            for (var at = 0; at < hash.Length; at += sizeof(ulong))
            {
                // The upper 53 bits give the wait for the next mark, and the lower 10 its cell.
                var word = BinaryPrimitives.ReadUInt64LittleEndian(hash[at..]);
                elapsed -= Math.Log(Math.ScaleB((word >> 11) + 1, -53));
                if (elapsed >= _marks)
                    return;
                tile[(int)(word / Side % Side)] |= 1u << (int)(word % Side);
            }
        }
    }
}
