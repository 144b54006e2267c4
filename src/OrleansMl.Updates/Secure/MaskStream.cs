using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Masks: the key stream of AES-256 in counter mode (NIST SP 800-38A, 6.5; the counter has 128 bits, big-endian, and begins at 0), read as
/// little-endian ring elements. Any library's AES-CTR with an initial vector of zeros gives the same. A window can begin anywhere, so
/// that memory doesn't grow with the model.
/// </summary>
public static class MaskStream
{
    /// <summary>Elements of a window: its counters, key stream and sums stay in a core's cache.</summary>
    public const int Window = 65_536;

    private const int BlockBytes = 16;

    /// <summary>Adds or takes away masks.</summary>
    /// <typeparam name="T"><see cref="uint"/> for a ring of 32 bits, <see cref="ulong"/> for 64.</typeparam>
    /// <param name="masks">Any number.</param>
    /// <param name="offset">Of the first element in the whole ring vector; a multiple of 4.</param>
    /// <param name="ring">Changed in place; wraps.</param>
    public static void Add<T>(IReadOnlyList<MaskKey> masks, long offset, Span<T> ring)
        where T : unmanaged, IBinaryInteger<T>
    {
        ArgumentNullException.ThrowIfNull(masks);
        var width = Marshal.SizeOf<T>();
        if (offset < 0 || offset * width % BlockBytes != 0)
            throw new ArgumentOutOfRangeException(
                nameof(offset),
                offset,
                "expected a non-negative multiple of 4"
            );
        while (ring.Length > Window)
        {
            AddWindow(masks, offset, ring[..Window]);
            ring = ring[Window..];
            offset += Window;
        }
        if (ring.Length > 0)
            AddWindow(masks, offset, ring);
    }

    private static void AddWindow<T>(IReadOnlyList<MaskKey> masks, long offset, Span<T> ring)
        where T : unmanaged, IBinaryInteger<T>
    {
        var width = Marshal.SizeOf<T>();
        var bytes = (ring.Length * width + BlockBytes - 1) / BlockBytes * BlockBytes;
        var counters = ArrayPool<byte>.Shared.Rent(bytes);
        var stream = ArrayPool<byte>.Shared.Rent(bytes);
        try
        {
            // The counters are the same for every key.
            var halves = MemoryMarshal.Cast<byte, ulong>(counters.AsSpan(0, bytes));
            var first = (ulong)(offset * width / BlockBytes);
            for (var i = 0; i < halves.Length; i += 2)
            {
                halves[i] = 0;
                halves[i + 1] = BinaryPrimitives.ReverseEndianness(first + (ulong)(i / 2));
            }
            var pad = MemoryMarshal.Cast<byte, T>(stream.AsSpan(0, bytes))[..ring.Length];
            using var cipher = Aes.Create();
            foreach (var mask in masks)
            {
                cipher.SetKey(mask.Key.Span);
                cipher.EncryptEcb(
                    counters.AsSpan(0, bytes),
                    stream.AsSpan(0, bytes),
                    PaddingMode.None
                );
                if (mask.Subtract)
                    TensorPrimitives.Subtract(ring, pad, ring);
                else
                    TensorPrimitives.Add(ring, pad, ring);
            }
        }
        finally
        {
            CryptographicOperations.ZeroMemory(stream.AsSpan(0, bytes));
            ArrayPool<byte>.Shared.Return(stream);
            ArrayPool<byte>.Shared.Return(counters);
        }
    }
}
