using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// The order-independent sum of masked updates, modulo 2^32 or 2^64. Meaningless until all masks of an <see cref="UnmaskPlan"/> are removed.
/// Not thread-safe, except that different windows may be unmasked concurrently.
/// </summary>
public sealed class RingSum
{
    private readonly byte[] _ring;
    private readonly int _width;

    /// <summary>Creates a zero sum.</summary>
    /// <param name="elements">The number of ring elements per update, including the weight.</param>
    /// <param name="ringBits">32 or 64.</param>
    public RingSum(long elements, int ringBits)
    {
        if (ringBits is not (32 or 64))
            throw new ArgumentOutOfRangeException(nameof(ringBits), ringBits, "expected 32 or 64");
        ArgumentOutOfRangeException.ThrowIfLessThan(elements, 1);
        _width = ringBits / 8;
        ArgumentOutOfRangeException.ThrowIfGreaterThan(elements, Array.MaxLength / _width);
        Elements = elements;
        _ring = new byte[elements * _width];
    }

    /// <summary>The number of ring elements per update.</summary>
    public long Elements { get; }

    /// <summary>Windows to unmask.</summary>
    public int Windows => (int)((Elements + MaskStream.Window - 1) / MaskStream.Window);

    /// <summary>Adds a slice of a masked update.</summary>
    /// <param name="offset">The index of the slice's first element.</param>
    /// <param name="update">Little-endian elements.</param>
    public void Add(long offset, ReadOnlySpan<byte> update)
    {
        if (update.Length % _width != 0 || offset < 0 || offset + update.Length / _width > Elements)
            throw new ArgumentException(
                Invariant(
                    $"An update does not fit the array in which secure aggregation sums the updates. The update has {update.Length} bytes and starts at element {offset}. Its size must be a multiple of {_width} bytes. The update must not extend beyond the array's {Elements} elements."
                ),
                nameof(update)
            );
        var ring = _ring.AsSpan((int)(offset * _width), update.Length);
        if (_width == 4)
            Add<uint>(ring, update);
        else
            Add<ulong>(ring, update);
    }

    /// <summary>Removes the masks from one window. Call once per window.</summary>
    public void Unmask(UnmaskPlan plan, int window)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var offset = (long)window * MaskStream.Window;
        var bytes = _ring.AsSpan((int)(offset * _width));
        bytes = bytes[..Math.Min(bytes.Length, MaskStream.Window * _width)];
        if (_width == 4)
            MaskStream.Add(plan.Masks, offset, MemoryMarshal.Cast<byte, uint>(bytes));
        else
            MaskStream.Add(plan.Masks, offset, MemoryMarshal.Cast<byte, ulong>(bytes));
    }

    /// <summary>Removes the masks from all windows.</summary>
    public void Unmask(UnmaskPlan plan)
    {
        for (var window = 0; window < Windows; window++)
            Unmask(plan, window);
    }

    /// <summary>Reads the sum as signed integers.</summary>
    public void Read(long offset, Span<long> into)
    {
        var bytes = _ring.AsSpan((int)(offset * _width), into.Length * _width);
        if (_width == 8)
            MemoryMarshal.Cast<byte, long>(bytes).CopyTo(into);
        else
            TensorPrimitives.ConvertTruncating(MemoryMarshal.Cast<byte, int>(bytes), into);
    }

    private static void Add<T>(Span<byte> ring, ReadOnlySpan<byte> update)
        where T : unmanaged, IBinaryInteger<T>
    {
        var sum = MemoryMarshal.Cast<byte, T>(ring);
        TensorPrimitives.Add(sum, MemoryMarshal.Cast<byte, T>(update), sum);
    }
}
