using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// Generates masks from the AES-256-CTR keystream (NIST SP 800-38A, 6.5; a 128-bit big-endian counter from 0), read as little-endian ring
/// elements. Matches any AES-CTR implementation with a zero IV. The stream is seekable, so memory is independent of model size.
/// </summary>
public static class MaskStream
{
    /// <summary>Elements per window, chosen so that counters, keystream and sums fit in a core's cache.</summary>
    public const int Window = 65_536;

    private const int BlockBytes = 16;

    /// <summary>Adds or subtracts masks.</summary>
    /// <typeparam name="T"><see cref="uint"/> for a ring of 32 bits, <see cref="ulong"/> for 64.</typeparam>
    /// <param name="masks">The masks to apply.</param>
    /// <param name="offset">The first element's index in the full ring vector. Must be a multiple of 4.</param>
    /// <param name="ring">The elements, modified in place with wrapping arithmetic.</param>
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
