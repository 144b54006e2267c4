using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Updates.Codecs;

/// <summary>
/// Quantizes values to 8 or 4 bits with unbiased stochastic rounding (QSGD: Alistarh et al. 2017, arXiv 1610.02132, section 3.1, with the max
/// norm). Each block of 1,024 values in a tensor shares a scale.
/// </summary>
/// <remarks>
/// Arrays: <c>NAME</c> U8, with one code per byte, or two with the first in the low nibble; <c>NAME.scale</c> F32 [blocks]. A value is (code −
/// 128) · scale, or (code − 8) · scale.
/// </remarks>
public sealed class QuantizedCodec : IUpdateCodec
{
    /// <summary>Values that share a scale.</summary>
    public const int Block = 1_024;

    /// <summary>Blocks read at a time: an update on disk costs two reads for each 8,192 values.</summary>
    private const int Blocks = 8;

    private readonly int _perByte;
    private readonly int _zero;

    private QuantizedCodec(int perByte, int zero)
    {
        _perByte = perByte;
        _zero = zero;
    }

    /// <summary>The 8-bit codec.</summary>
    public static QuantizedCodec Int8 { get; } = new(1, 128);

    /// <summary>The 4-bit codec.</summary>
    public static QuantizedCodec Int4 { get; } = new(2, 8);

    /// <inheritdoc/>
    public IReadOnlyList<EncodedTensor> Describe(UpdateLayout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        return
        [
            .. layout.Tensors.SelectMany(t =>
                new[]
                {
                    new EncodedTensor(
                        t.Name,
                        SafetensorsType.U8,
                        _perByte == 1 ? t.Shape : [Parts(t.Elements, _perByte)]
                    ),
                    new EncodedTensor(
                        t.Name + ".scale",
                        SafetensorsType.F32,
                        [Parts(t.Elements, Block)]
                    ),
                }
            ),
        ];
    }

    /// <inheritdoc/>
    public void Encode(
        UpdateLayout layout,
        ReadOnlySpan<float> delta,
        Span<float> residual,
        ref SplitMix64 random,
        SafetensorsBuilder into
    )
    {
        UpdateCodecs.CheckLength(layout, delta.Length);
        ArgumentNullException.ThrowIfNull(into);
        var arrays = Describe(layout);
        Span<float> values = stackalloc float[Block];
        for (var tensor = 0; tensor < layout.Tensors.Count; tensor++)
        {
            var first = arrays[2 * tensor];
            var second = arrays[(2 * tensor) + 1];
            var codes = into.Add(first.Name, first.Type, first.Shape);
            var scales = MemoryMarshal.Cast<byte, float>(
                into.Add(second.Name, second.Type, second.Shape)
            );
            var elements = (int)layout.Tensors[tensor].Elements;
            for (var block = 0; block < scales.Length; block++)
            {
                var count = Math.Min(Block, elements - (block * Block));
                var rest = residual.IsEmpty ? default : residual[..count];
                delta[..count].CopyTo(values);
                for (var i = 0; i < rest.Length; i++)
                    values[i] += rest[i];
                scales[block] = Encode(
                    values[..count],
                    codes[(block * Block / _perByte)..],
                    ref random
                );
                for (var i = 0; i < rest.Length; i++)
                    rest[i] = values[i];
                delta = delta[count..];
                residual = residual.IsEmpty ? default : residual[count..];
            }
        }
    }

    /// <inheritdoc/>
    public void Decode(UpdateFile file, int set, long offset, Span<float> into)
    {
        ArgumentNullException.ThrowIfNull(file);
        Span<byte> codes = stackalloc byte[Blocks * Block];
        Span<byte> pairs = stackalloc byte[(Blocks * Block / 2) + 1];
        Span<float> scales = stackalloc float[Blocks];
        foreach (var (tensor, begin, count) in file.Layout.Pieces(offset, into.Length))
        {
            var end = begin + count;
            for (var place = begin; place < end; )
            {
                var block = place / Block;
                var length = (int)(Math.Min(end, (block + Blocks) * Block) - place);
                var used = scales[..(int)(((place + length - 1) / Block) - block + 1)];
                file.ReadBytes(
                    set,
                    (2 * tensor) + 1,
                    block * sizeof(float),
                    MemoryMarshal.AsBytes(used)
                );
                if (_perByte == 1)
                    file.ReadBytes(set, 2 * tensor, place, codes[..length]);
                else
                    ReadPairs(file, set, 2 * tensor, place, codes[..length], pairs);
                var rest = codes[..length];
                foreach (var scale in used)
                {
                    var run = Math.Min(rest.Length, Block - (int)(place % Block));
                    Restore(rest[..run], _zero, scale, into[..run]);
                    rest = rest[run..];
                    into = into[run..];
                    place += run;
                }
            }
        }
    }

    private static long Parts(long elements, int size) => (elements + size - 1) / size;

    private static void ReadPairs(
        UpdateFile file,
        int set,
        int array,
        long place,
        Span<byte> codes,
        Span<byte> pairs
    )
    {
        var odd = (int)(place % 2);
        pairs = pairs[..((odd + codes.Length + 1) / 2)];
        file.ReadBytes(set, array, place / 2, pairs);
        for (var i = 0; i < codes.Length; i++)
        {
            var pair = pairs[(i + odd) >> 1];
            codes[i] = (byte)(((i + odd) & 1) == 0 ? pair & 15 : pair >> 4);
        }
    }

    /// <summary>Computes (code − zero) · scale. It rounds only once, so the result is identical on every machine.</summary>
    private static void Restore(ReadOnlySpan<byte> codes, int zero, float scale, Span<float> into)
    {
        var i = 0;
        for (; i <= codes.Length - Vector256<byte>.Count; i += Vector256<byte>.Count)
        {
            var (low, high) = Vector256.Widen(Vector256.Create(codes[i..]));
            var (first, second) = Vector256.Widen(low);
            var (third, fourth) = Vector256.Widen(high);
            Restore(first, zero, scale).CopyTo(into[i..]);
            Restore(second, zero, scale).CopyTo(into[(i + 8)..]);
            Restore(third, zero, scale).CopyTo(into[(i + 16)..]);
            Restore(fourth, zero, scale).CopyTo(into[(i + 24)..]);
        }
        for (; i < codes.Length; i++)
            into[i] = (codes[i] - zero) * scale;
    }

    private static Vector256<float> Restore(Vector256<uint> codes, int zero, float scale) =>
        Vector256.ConvertToSingle(codes.AsInt32() - Vector256.Create(zero)) * scale;

    /// <summary>Writes a block's codes, leaves the quantization error in <paramref name="values"/>, and returns the scale.</summary>
    private float Encode(Span<float> values, Span<byte> codes, ref SplitMix64 random)
    {
        var largest = 0f;
        foreach (var value in values)
            largest = Math.Max(largest, Math.Abs(value));
        var max = _zero - 1;
        var scale = largest / max;
        for (var i = 0; i < values.Length; i++)
        {
            // Tiny magnitudes underflow to a scale of 0, which encodes the block as zeros.
            var level =
                scale > 0 ? Math.Floor((values[i] / (double)scale) + random.NextDouble()) : 0;
            var code = (int)Math.Clamp(level, -max, max);
            values[i] -= code * scale;
            var bits = code + _zero;
            if (_perByte == 1)
                codes[i] = (byte)bits;
            else
                codes[i / 2] |= (byte)(i % 2 == 0 ? bits : bits << 4);
        }
        return scale;
    }
}
