using System.Buffers.Binary;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Batching;

/// <summary>Compares a model's outputs from two runs.</summary>
public static class TensorCloseness
{
    // One ULP of a 16-bit float: FP16 has 11 significant bits and BF16 has 8.
    private const double Float16Ulp = 1.0 / 1_024;
    private const double BFloat16Ulp = 1.0 / 128;

    /// <summary>Checks whether two tensors are equal within a tolerance relative to the largest typical value.</summary>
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
        var max =
            a.Datatype switch
            {
                "FP16" => Float16Ulp,
                "BF16" => BFloat16Ulp,
                _ => tolerance,
            } * Math.Max(usual, Largest(first));
        for (var i = 0; i < first.Length; i++)
        {
            if (!first[i].Equals(second[i]) && !(Math.Abs(first[i] - second[i]) <= max))
                return false;
        }
        return true;
    }

    /// <summary>Returns the largest finite magnitude, or 0 for a non-floating-point tensor.</summary>
    internal static double Largest(InferenceTensor tensor) =>
        Numbers(tensor) is { } numbers ? Largest(numbers) : 0;

    /// <summary>Hashes a tensor's first row or first string, to distinguish outputs.</summary>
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

    /// <summary>Returns the values of a floating-point tensor; null for any other.</summary>
    internal static double[]? Numbers(InferenceTensor tensor) =>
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
