using System.Buffers.Binary;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>Compares what a model gave in two runs.</summary>
public static class TensorCloseness
{
    // One in the last place of a number of 16 bits: 11 of FP16's count, 8 of BF16's.
    private const double HalfStep = 1.0 / 1_024;
    private const double BrainStep = 1.0 / 128;

    /// <summary>Whether two tensors hold the same, up to a part of the largest number that is usual.</summary>
    public static bool IsClose(InferenceTensor a, InferenceTensor b, double tolerance, double usual)
    {
        ArgumentNullException.ThrowIfNull(a);
        ArgumentNullException.ThrowIfNull(b);
        if (!a.Shape.SequenceEqual(b.Shape) || a.Data.Length != b.Data.Length)
            return false;
        if (a.Data.Span.SequenceEqual(b.Data.Span))
            return true;
        if (Numbers(a) is not { } first || Numbers(b) is not { } second)
            return false;
        var most =
            a.Datatype switch
            {
                "FP16" => HalfStep,
                "BF16" => BrainStep,
                _ => tolerance,
            } * Math.Max(usual, Largest(first));
        for (var i = 0; i < first.Length; i++)
        {
            if (!first[i].Equals(second[i]) && !(Math.Abs(first[i] - second[i]) <= most))
                return false;
        }
        return true;
    }

    /// <summary>The largest finite number without its sign; 0 for what has no fractions.</summary>
    internal static double Largest(InferenceTensor tensor) =>
        Numbers(tensor) is { } numbers ? Largest(numbers) : 0;

    /// <summary>A number for a tensor's first row, or its first text, by which answers are told apart.</summary>
    internal static int DigestOfFirst(InferenceTensor tensor)
    {
        var data = tensor.Data.Span;
        var rows = (int)tensor.Shape[0];
        var first =
            data.Length == 0 || rows == 0 ? 0
            : tensor.Datatype == TensorDatatypes.Bytes
                ? sizeof(uint) + (int)BinaryPrimitives.ReadUInt32LittleEndian(data)
            : data.Length / rows;
        var hash = new HashCode();
        hash.AddBytes(data[..first]);
        return hash.ToHashCode();
    }

    private static double Largest(double[] numbers)
    {
        var largest = 0.0;
        foreach (var number in numbers)
        {
            if (double.IsFinite(number))
                largest = Math.Max(largest, Math.Abs(number));
        }
        return largest;
    }

    private static double[]? Numbers(InferenceTensor tensor) =>
        tensor.Datatype switch
        {
            "FP16" or "FP32" or "FP64" => TensorValues.Numbers(tensor),
            "BF16" => Array.ConvertAll(
                MemoryMarshal.Cast<byte, ushort>(tensor.Data.Span).ToArray(),
                static value => (double)BitConverter.UInt32BitsToSingle((uint)value << 16)
            ),
            _ => null,
        };
}
