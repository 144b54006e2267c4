using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Tensors;
using OrleansMl.Engines.Onnx.Serving.Preprocessing;

namespace OrleansMl.Engines.Onnx.Serving.Postprocessing;

/// <summary>Implements <see cref="MaskOutput"/>. As in <c>transformers</c>, the logits are resized bilinearly before each pixel's class is chosen.</summary>
internal sealed class MaskDecoder(MaskOutput output, ImageFeed feed) : IOutputDecoder
{
    private readonly byte[] _palette =
    [
        .. Enumerable.Range(0, 3 * (output.Values.Max() + 1)).Select(i => ColorOf(i / 3, i % 3)),
    ];

    public IEnumerable<byte[]> Decode(
        InferenceTensor input,
        Func<int[], IEnumerable<int[]>> divide,
        Func<InferenceTensor[], InferenceTensor> run
    )
    {
        var files = TensorValues.Elements(input);
        var masks = new byte[files.Count][];
        foreach (var bucket in divide(new int[files.Count]))
        {
            var sizes = Array.ConvertAll(bucket, row =>
                SizeOf(files[row].Span, feed.NameOf(row, files.Count))
            );
            var memory = new TensorMemory();
            var logits = run([feed.Decode(files, bucket, memory)]);
            memory.Release();
            if (
                logits.Shape is not [var rows, var count, > 0, > 0]
                || rows != bucket.Length
                || Math.Max(2, count) != output.Values.Count
            )
                throw new InvalidInputException(
                    $"the graph's output '{output.Tensor}' has the shape [{string.Join(", ", logits.Shape)}], expected [{bucket.Length}, {output.Values.Count}, height, width]."
                );

            foreach (var (i, size) in sizes.Index())
            {
                var values = ChooseValues(
                    PixelMajor(logits, i),
                    (int)logits.Shape[2],
                    (int)logits.Shape[3],
                    size
                );
                var file = PngEncoder.EncodeIndices(values, size.Height, size.Width, _palette);
                masks[bucket[i]] = Encoding.ASCII.GetBytes(
                    MaskOutput.Prefix + Convert.ToBase64String(file)
                );
            }
        }
        return masks;
    }

    private static ImageHeader SizeOf(ReadOnlySpan<byte> file, string name)
    {
        var size = ImageDecoder.Inspect(file, name);
        return (long)size.Height * size.Width <= ImageDecoder.MaxPixels
            ? size
            : throw new InvalidInputException(
                $"{name} has {size.Width:N0} × {size.Height:N0} pixels; the limit for a mask is {ImageDecoder.MaxPixels:N0} pixels."
            );
    }

    /// <summary>Returns one row's logits as height × width × classes. A missing first class has the logit 0.</summary>
    private float[] PixelMajor(InferenceTensor logits, int row)
    {
        var given = (int)logits.Shape[1];
        var classes = output.Values.Count;
        var pixels = (int)(logits.Shape[2] * logits.Shape[3]);
        var planes = MemoryMarshal.Cast<byte, float>(logits.Data.Span)[(row * given * pixels)..];
        var scores = new float[pixels * classes];
        for (var plane = 0; plane < given; plane++)
        {
            for (var pixel = 0; pixel < pixels; pixel++)
                scores[(pixel * classes) + classes - given + plane] = planes[
                    (plane * pixels) + pixel
                ];
        }
        return scores;
    }

    private byte[] ChooseValues(float[] scores, int height, int width, ImageHeader size)
    {
        var classes = output.Values.Count;
        var line = new float[width * classes];
        var mixed = new float[classes];
        var best = new int[width];
        var columns = Enumerable
            .Range(0, size.Width)
            .Select(x => Neighbors(x, width, size.Width))
            .ToArray();
        var values = new byte[size.Height * size.Width];
        for (var y = 0; y < size.Height; y++)
        {
            var (above, below, down) = Neighbors(y, height, size.Height);
            TensorPrimitives.Lerp(
                scores.AsSpan(above * line.Length, line.Length),
                scores.AsSpan(below * line.Length, line.Length),
                down,
                line
            );
            for (var x = 0; x < width; x++)
                best[x] = TensorPrimitives.IndexOfMax(line.AsSpan(x * classes, classes));

            for (var x = 0; x < size.Width; x++)
            {
                // A class that wins at both neighbors also wins between them.
                var (left, right, across) = columns[x];
                var winner = best[left];
                if (winner != best[right])
                {
                    TensorPrimitives.Lerp(
                        line.AsSpan(left * classes, classes),
                        line.AsSpan(right * classes, classes),
                        across,
                        mixed
                    );
                    winner = TensorPrimitives.IndexOfMax(mixed);
                }
                values[(y * size.Width) + x] = (byte)output.Values[winner];
            }
        }
        return values;
    }

    private static (int First, int Second, float Fraction) Neighbors(
        int position,
        int source,
        int target
    )
    {
        var center = Math.Clamp(((position + 0.5) * source / target) - 0.5, 0, source - 1);
        var first = (int)center;
        return (first, Math.Min(first + 1, source - 1), (float)(center - first));
    }

    /// <summary>Returns a channel of PASCAL VOC's colors, except that 255 is white, as in binary masks.</summary>
    private static byte ColorOf(int value, int channel) =>
        value == byte.MaxValue
            ? byte.MaxValue
            : (byte)
                Enumerable
                    .Range(0, 3)
                    .Sum(bit => ((value >> ((3 * bit) + channel)) & 1) << (7 - bit));
}
