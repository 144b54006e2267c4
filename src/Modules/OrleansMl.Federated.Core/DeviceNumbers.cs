namespace OrleansMl.Federated.Core;

/// <summary>
/// Packs sorted device numbers as delta-encoded varints (7 bits per byte, least significant first). A sampled cohort takes two or three bytes
/// per device.
/// </summary>
public static class DeviceNumbers
{
    /// <summary>Packs strictly increasing numbers that are at least 1.</summary>
    /// <exception cref="ArgumentException">The numbers are not strictly increasing.</exception>
    public static ReadOnlyMemory<byte> Pack(IReadOnlyList<long> sorted)
    {
        ArgumentNullException.ThrowIfNull(sorted);
        var packed = new List<byte>(sorted.Count * 3);
        var last = 0L;
        foreach (var number in sorted)
        {
            if (number <= last)
                throw new ArgumentException(
                    $"Device numbers must be positive and increasing, got {number} after {last}.",
                    nameof(sorted)
                );
            var step = (ulong)(number - last);
            for (; step >= 0x80; step >>= 7)
                packed.Add((byte)(step | 0x80));
            packed.Add((byte)step);
            last = number;
        }
        return packed.ToArray();
    }

    /// <summary>Unpacks the numbers in ascending order.</summary>
    /// <exception cref="InvalidDataException">The bytes are not packed numbers.</exception>
    public static long[] Unpack(ReadOnlySpan<byte> packed)
    {
        var numbers = new List<long>(packed.Length / 2);
        var last = 0L;
        var step = 0L;
        var shift = 0;
        foreach (var part in packed)
        {
            if (shift > 56)
                throw new InvalidDataException("An encoded device number is longer than 9 bytes.");
            step |= (long)(part & 0x7F) << shift;
            shift += 7;
            if (part >= 0x80)
                continue;
            last += step;
            numbers.Add(last);
            step = 0;
            shift = 0;
        }
        return shift == 0
            ? [.. numbers]
            : throw new InvalidDataException(
                "The packed list of device numbers is truncated: its last number is incomplete."
            );
    }
}
