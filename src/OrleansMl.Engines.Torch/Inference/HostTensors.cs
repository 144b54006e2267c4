using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Tensors;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Inference;

/// <summary>Converts between the serving engine's tensors and LibTorch's.</summary>
internal static class HostTensors
{
    /// <summary>Copies a tensor into LibTorch's host memory.</summary>
    public static Tensor ToTorch(InferenceTensor tensor)
    {
        var copy = empty([.. tensor.Shape], TypeOf(tensor.Datatype));
        if (!tensor.Data.IsEmpty)
            tensor.Data.Span.CopyTo(copy.bytes);
        return copy;
    }

    /// <summary>Copies an output from its device.</summary>
    public static InferenceTensor ToOutput(
        InferenceGraphOutput output,
        Tensor computed,
        string datatype
    ) =>
        new()
        {
            Name = output.Name,
            Datatype = datatype,
            Shape = computed.shape,
            Data = output.Labels is { } labels
                ? LookUp(labels, Read(computed, ScalarType.Int64))
                : Read(computed, TypeOf(datatype)),
        };

    /// <summary>Returns how a device's output differs from the CPU's, as a clause; null if it does not.</summary>
    /// <param name="tolerance">The allowed difference of floating-point numbers: relative to the largest one above 1, and absolute below.</param>
    public static string? FindDifference(
        InferenceTensor expected,
        InferenceTensor actual,
        double tolerance
    )
    {
        var clause = $"its output '{expected.Name}' on the GPU differs from ONNX Runtime's";
        if (!expected.Shape.SequenceEqual(actual.Shape))
            return $"{clause}: expected the shape [{string.Join(", ", expected.Shape)}], got [{string.Join(", ", actual.Shape)}]";
        if (expected.Datatype is not ("FP16" or "BF16" or "FP32" or "FP64"))
            return expected.Data.Span.SequenceEqual(actual.Data.Span) ? null : clause;

        var served = Numbers(expected);
        var allowed = tolerance * served.Where(double.IsFinite).Select(Math.Abs).Append(1).Max();
        foreach (var (first, second) in served.Zip(Numbers(actual)))
        {
            if (!first.Equals(second) && !(Math.Abs(first - second) <= allowed))
                return $"{clause}: expected {first:G6}, got {second:G6}";
        }
        return null;
    }

    private static double[] Numbers(InferenceTensor tensor) =>
        MemoryMarshal.Cast<byte, double>(Read(ToTorch(tensor), ScalarType.Float64)).ToArray();

    private static byte[] Read(Tensor tensor, ScalarType type) =>
        tensor.numel() == 0 ? [] : tensor.cpu().to(type).contiguous().bytes.ToArray();

    private static byte[] LookUp(IReadOnlyList<byte[]> labels, byte[] indices) =>
        TensorValues.OfBytes(
            Array.ConvertAll(MemoryMarshal.Cast<byte, long>(indices).ToArray(), index =>
                index >= 0 && index < labels.Count
                    ? labels[(int)index]
                    : throw new InvalidInputException(
                        $"The class index {index} is out of range for {labels.Count} labels."
                    )
            )
        );

    private static ScalarType TypeOf(string datatype) =>
        datatype switch
        {
            "FP32" => ScalarType.Float32,
            "FP64" => ScalarType.Float64,
            "FP16" => ScalarType.Float16,
            "BF16" => ScalarType.BFloat16,
            "INT64" => ScalarType.Int64,
            "INT32" => ScalarType.Int32,
            "INT16" => ScalarType.Int16,
            "INT8" => ScalarType.Int8,
            "UINT8" => ScalarType.Byte,
            "BOOL" => ScalarType.Bool,
            _ => throw new InvalidInputException($"LibTorch has no datatype {datatype}."),
        };
}
