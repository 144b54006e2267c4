using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using TorchSharp;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>Converts between the conventions of ONNX and LibTorch.</summary>
internal static class GraphTensors
{
    /// <summary>Returns LibTorch's type for an ONNX element type.</summary>
    public static ScalarType TypeOf(long type) =>
        (DataType)type switch
        {
            DataType.Float => ScalarType.Float32,
            DataType.Double => ScalarType.Float64,
            DataType.Float16 => ScalarType.Float16,
            DataType.Bfloat16 => ScalarType.BFloat16,
            DataType.Int64 => ScalarType.Int64,
            DataType.Int32 => ScalarType.Int32,
            DataType.Int16 => ScalarType.Int16,
            DataType.Int8 => ScalarType.Int8,
            DataType.Uint8 => ScalarType.Byte,
            DataType.Bool => ScalarType.Bool,
            var other => throw new InvalidInputException(
                $"The element type {other} is not supported."
            ),
        };

    /// <summary>Reads a model's tensor into host memory.</summary>
    public static Tensor Load(OnnxModel model, TensorProto proto)
    {
        var length = OnnxModel.LengthOf(proto);
        var loaded = empty([.. proto.Dims], TypeOf(proto.DataType));
        if (length > 0)
            model.ReadBytes(proto, loaded.bytes);
        return loaded;
    }

    /// <summary>Returns a BF16 tensor in FP32, and any other as it is.</summary>
    public static Tensor Widened(this Tensor x) =>
        x.dtype is ScalarType.BFloat16 ? x.to(ScalarType.Float32) : x;

    /// <summary>Returns the shape. TorchSharp's <c>shape</c> creates a native callback each time, which costs more than most operators on a few tokens.</summary>
    public static long[] Sizes(this Tensor x)
    {
        var sizes = new long[x.ndim];
        for (var axis = 0; axis < sizes.Length; axis++)
            sizes[axis] = x.size(axis);
        return sizes;
    }

    /// <summary>Resolves an axis that may count from the end.</summary>
    public static int Axis(this Tensor x, long axis) => Axis(x.ndim, axis);

    /// <summary>Resolves an axis that may count from the end of <paramref name="rank"/> dimensions.</summary>
    public static int Axis(long rank, long axis) =>
        axis >= -rank && axis < rank
            ? (int)(axis < 0 ? axis + rank : axis)
            : throw new InvalidInputException(
                $"The axis {axis} is out of range for {rank} dimensions."
            );

    /// <summary>Returns the dimensions from <paramref name="first"/> on.</summary>
    public static long[] AxesFrom(this Tensor x, long first) => [.. Sequence(first, x.ndim)];

    /// <summary>Returns the integers from <paramref name="start"/> up to <paramref name="end"/>, exclusive.</summary>
    public static IEnumerable<long> Sequence(long start, long end)
    {
        for (var i = start; i < end; i++)
            yield return i;
    }

    /// <summary>Returns the product of some sizes.</summary>
    public static long Product(this IEnumerable<long> sizes) =>
        sizes.Aggregate(1L, (product, size) => checked(product * size));

    /// <summary>Returns the shape that two shapes broadcast to.</summary>
    public static long[] Broadcast(long[] left, long[] right)
    {
        var shape = new long[Math.Max(left.Length, right.Length)];
        for (var i = 1; i <= shape.Length; i++)
        {
            var size = i <= left.Length ? left[^i] : 1;
            shape[^i] = size == 1 && i <= right.Length ? right[^i] : size;
            if (i <= right.Length && right[^i] != 1 && right[^i] != shape[^i])
                throw new InvalidInputException(
                    $"The shapes {Describe(left)} and {Describe(right)} do not broadcast."
                );
        }
        return shape;
    }

    /// <summary>Reshapes a vector so that it broadcasts along one axis of a tensor.</summary>
    public static Tensor Along(this Tensor vector, Tensor x, long axis) =>
        vector.reshape([.. x.AxesFrom(axis).Select(each => each == axis ? vector.numel() : 1)]);

    /// <summary>Splits an axis into parts of the given sizes.</summary>
    public static Tensor[] SplitInto(this Tensor x, long[] sizes, int axis)
    {
        if (sizes.Sum() != x.size(axis) || Array.Exists(sizes, size => size < 0))
            throw new InvalidInputException(
                $"The sizes {Describe(sizes)} do not add up to {x.shape[axis]}."
            );

        if (sizes.Length > 0 && x.device_type is DeviceType.CPU or DeviceType.CUDA)
            return x.split(sizes, axis);

        // The lazy device cannot split. Slices are equivalent, but each one's gradient has the size of the whole tensor.
        return [.. sizes.Select((size, part) => x.narrow(axis, sizes[..part].Sum(), size))];
    }

    /// <summary>Splits an axis into equal parts.</summary>
    public static Tensor[] Chunks(this Tensor x, int count, int axis = 0) =>
        x.SplitInto([.. Enumerable.Range(0, count).Select(_ => x.shape[axis] / count)], axis);

    /// <summary>Returns the slices along an axis, without that axis.</summary>
    public static Tensor[] Unstack(this Tensor x, int axis = 0) =>
        Array.ConvertAll(x.Chunks((int)x.shape[axis], axis), slice => slice.squeeze(axis));

    /// <summary>Formats a tensor's shape for a message.</summary>
    public static string DescribeShape(Tensor x) => Describe(x.shape);

    private static string Describe(long[] shape) => $"[{string.Join(", ", shape)}]";
}
