using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Updates.Images;

/// <summary>
/// Resizes by separable convolution. Pretrained models expect Pillow's filters, which widen with the reduction; Skia's filters do not,
/// and would cause aliasing.
/// </summary>
public static class ImageResampler
{
    /// <summary>The weights of ITU-R BT.601.</summary>
    private static readonly Vector4 Luma = new(0.299f, 0.587f, 0.114f, 0);

    /// <summary>Resamples premultiplied RGBA pixels onto a white background.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Resample(
        ReadOnlySpan<byte> source,
        int rowBytes,
        ResampledAxis rows,
        ResampledAxis columns,
        int channels,
        Span<byte> destination
    )
    {
        Span<Vector4> pixels = new Vector4[rowBytes / sizeof(uint)];
        for (var row = 0; row < rows.Taps.Length; row++)
        {
            var (top, rowWeights) = rows.Taps[row];
            pixels.Clear();
            for (var k = 0; k < rowWeights.Length; k++)
                Accumulate(source.Slice((top + k) * rowBytes, rowBytes), rowWeights[k], pixels);

            for (var column = 0; column < columns.Taps.Length; column++)
            {
                var (left, weights) = columns.Taps[column];
                var sum = Vector4.Zero;
                for (var k = 0; k < weights.Length; k++)
                    sum += pixels[left + k] * weights[k];
                Store(
                    sum,
                    destination.Slice((row * rows.Stride) + (column * columns.Stride), channels)
                );
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Accumulate(ReadOnlySpan<byte> row, float weight, Span<Vector4> sums)
    {
        var pixels = MemoryMarshal.Cast<byte, uint>(row);
        for (var i = 0; i < pixels.Length; i++)
        {
            var bytes = Vector128.CreateScalarUnsafe(pixels[i]).AsByte();
            var integers = Vector128.WidenLower(Vector128.WidenLower(bytes)).AsInt32();
            sums[i] += Vector128.ConvertToSingle(integers).AsVector4() * weight;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Store(Vector4 pixel, Span<byte> destination)
    {
        var onWhite = pixel + new Vector4(255 - pixel.W);
        var color =
            Vector4.ClampNative(onWhite, Vector4.Zero, new Vector4(255)) + new Vector4(0.5f);
        if (destination.Length == 1)
        {
            destination[0] = (byte)Vector4.Dot(color, Luma);
            return;
        }

        destination[0] = (byte)color.X;
        destination[1] = (byte)color.Y;
        destination[2] = (byte)color.Z;
    }
}
