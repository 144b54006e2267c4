using System.Buffers;
using System.Runtime.InteropServices;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving;

/// <summary>Converts between arrays and tensors. Elements are in row-major order. When a tensor is created, the number of elements is checked against its shape.</summary>
public static class TensorData
{
    private static readonly TextValue Texts = new();

    /// <summary>Creates a tensor of 32-bit floating-point numbers.</summary>
    /// <exception cref="ArgumentException">The number of elements does not match the shape.</exception>
    public static InferenceTensor Float32(
        string name,
        ReadOnlySpan<float> values,
        params IReadOnlyList<long> shape
    ) => Of(name, "FP32", values, shape);

    /// <summary>Creates a tensor of 64-bit floating-point numbers.</summary>
    /// <exception cref="ArgumentException">The number of elements does not match the shape.</exception>
    public static InferenceTensor Float64(
        string name,
        ReadOnlySpan<double> values,
        params IReadOnlyList<long> shape
    ) => Of(name, "FP64", values, shape);

    /// <summary>Creates a tensor of 64-bit integers.</summary>
    /// <exception cref="ArgumentException">The number of elements does not match the shape.</exception>
    public static InferenceTensor Int64(
        string name,
        ReadOnlySpan<long> values,
        params IReadOnlyList<long> shape
    ) => Of(name, "INT64", values, shape);

    /// <summary>Creates a tensor of bytes, such as pixels. The memory is not copied and must not change until the call completes.</summary>
    /// <exception cref="ArgumentException">The number of elements does not match the shape.</exception>
    public static InferenceTensor UInt8(
        string name,
        ReadOnlyMemory<byte> values,
        params IReadOnlyList<long> shape
    )
    {
        CheckCount(name, values.Length, shape);
        return Make(name, "UINT8", values, shape);
    }

    /// <summary>Creates a tensor of booleans.</summary>
    /// <exception cref="ArgumentException">The number of elements does not match the shape.</exception>
    public static InferenceTensor Boolean(
        string name,
        ReadOnlySpan<bool> values,
        params IReadOnlyList<long> shape
    ) => Of(name, "BOOL", values, shape);

    /// <summary>Creates a tensor of strings.</summary>
    /// <exception cref="ArgumentException">The number of elements does not match the shape.</exception>
    public static InferenceTensor Text(
        string name,
        IReadOnlyList<string> values,
        params IReadOnlyList<long> shape
    )
    {
        ArgumentNullException.ThrowIfNull(values);
        CheckCount(name, values.Count, shape);
        var data = new ArrayBufferWriter<byte>();
        foreach (var value in values)
            Texts.Write(value, data);
        return Make(name, "BYTES", data.WrittenMemory, shape);
    }

    /// <summary>Creates a BYTES tensor of shape [N, 1] from the contents of N files, for a model that takes JPEG, PNG or WebP images.</summary>
    public static InferenceTensor Files(string name, params IReadOnlyList<byte[]> files)
    {
        ArgumentNullException.ThrowIfNull(files);
        var data = new ArrayBufferWriter<byte>();
        foreach (var file in files)
            FileValue.Instance.Write(file, data);
        return Make(name, "BYTES", data.WrittenMemory, [files.Count, 1]);
    }

    /// <summary>Returns the elements of an FP32 tensor.</summary>
    /// <exception cref="InvalidOperationException">The tensor has a different type.</exception>
    public static float[] AsFloat32(this InferenceTensor tensor) => As<float>(tensor, "FP32");

    /// <summary>Returns the elements of an FP64 tensor.</summary>
    /// <exception cref="InvalidOperationException">The tensor has a different type.</exception>
    public static double[] AsFloat64(this InferenceTensor tensor) => As<double>(tensor, "FP64");

    /// <summary>Returns the elements of an INT64 tensor.</summary>
    /// <exception cref="InvalidOperationException">The tensor has a different type.</exception>
    public static long[] AsInt64(this InferenceTensor tensor) => As<long>(tensor, "INT64");

    /// <summary>Returns the elements of a BOOL tensor.</summary>
    /// <exception cref="InvalidOperationException">The tensor has a different type.</exception>
    public static bool[] AsBoolean(this InferenceTensor tensor) => As<bool>(tensor, "BOOL");

    /// <summary>Returns the elements of a BYTES tensor, decoded as UTF-8 strings.</summary>
    /// <exception cref="InvalidOperationException">The tensor has a different type.</exception>
    public static IReadOnlyList<string> AsText(this InferenceTensor tensor)
    {
        CheckType(tensor, "BYTES");
        var texts = new List<string>();
        var data = tensor.Data.Span;
        var at = 0;
        while (at < data.Length)
            texts.Add(Texts.Read(data, ref at, []));
        return texts;
    }

    /// <summary>The product of the dimensions.</summary>
    internal static long Elements(IEnumerable<long> shape) =>
        shape.Aggregate(1L, (product, dimension) => checked(product * dimension));

    internal static InferenceTensor Make(
        string name,
        string datatype,
        ReadOnlyMemory<byte> data,
        IReadOnlyList<long> shape
    ) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = shape,
            Data = data,
        };

    private static InferenceTensor Of<T>(
        string name,
        string datatype,
        ReadOnlySpan<T> values,
        IReadOnlyList<long> shape
    )
        where T : unmanaged
    {
        CheckCount(name, values.Length, shape);
        return Make(name, datatype, MemoryMarshal.AsBytes(values).ToArray(), shape);
    }

    private static T[] As<T>(InferenceTensor tensor, string datatype)
        where T : unmanaged
    {
        CheckType(tensor, datatype);
        return MemoryMarshal.Cast<byte, T>(tensor.Data.Span).ToArray();
    }

    private static void CheckType(InferenceTensor tensor, string datatype)
    {
        ArgumentNullException.ThrowIfNull(tensor);
        if (tensor.Datatype != datatype)
            throw new InvalidOperationException(
                $"tensor '{tensor.Name}' has type {tensor.Datatype}, not {datatype}."
            );
    }

    private static void CheckCount(string name, long count, IReadOnlyList<long> shape)
    {
        ArgumentNullException.ThrowIfNull(shape);
        if (shape.Any(d => d < 0) || Elements(shape) != count)
            throw new ArgumentException(
                Invariant(
                    $"tensor '{name}' was given {count} elements, which does not match its shape [{string.Join(',', shape)}]."
                ),
                nameof(shape)
            );
    }
}
