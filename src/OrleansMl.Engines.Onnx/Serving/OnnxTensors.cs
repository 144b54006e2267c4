using System.Buffers;
using System.Buffers.Binary;
using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Converts tensors between wire bytes and ONNX Runtime values.</summary>
internal static class OnnxTensors
{
    private const int LengthBytes = sizeof(uint);

    /// <summary>
    /// A value over the tensor's own memory, which stays pinned by <paramref name="pin"/> and must not be written until
    /// the value is disposed; strings are copied.
    /// </summary>
    public static OrtValue ToValue(InferenceTensor tensor, out MemoryHandle pin)
    {
        var type = Check(tensor);
        pin = default;
        if (type is TensorElementType.String)
            return ToTexts(tensor);

        pin = tensor.Data.Pin();
        return OverMemory(type, tensor, pin);
    }

    /// <summary>Returns an input's element type. The length of numbers is checked here, because native code reads by the shape.</summary>
    public static TensorElementType Check(InferenceTensor tensor)
    {
        var type = OnnxDatatypes.TypeOf(tensor.Datatype)
            ?? throw new InvalidInputException(
                $"input '{tensor.Name}': unknown datatype '{tensor.Datatype}', expected one of {OnnxDatatypes.All}."
            );
        if (type is TensorElementType.String)
            return type;

        var elements = CountElements(tensor);
        var expected = checked(elements * TensorDatatypes.SizeOf(tensor.Datatype)!.Value);
        if (tensor.Data.Length != expected)
            throw new InvalidInputException(
                $"input '{tensor.Name}': expected {expected} bytes for {tensor.Datatype} elements of shape [{string.Join(", ", tensor.Shape)}], got {tensor.Data.Length}."
            );
        if (
            type is TensorElementType.Bool
            && tensor.Data.Span.ContainsAnyExceptInRange((byte)0, (byte)1)
        )
            throw new InvalidInputException($"input '{tensor.Name}': a BOOL byte must be 0 or 1.");
        return type;
    }

    private static unsafe OrtValue OverMemory(
        TensorElementType type,
        InferenceTensor tensor,
        MemoryHandle pin
    )
    {
        try
        {
            return OrtValue.CreateTensorValueWithData(
                OrtMemoryInfo.DefaultInstance,
                type,
                [.. tensor.Shape],
                (nint)pin.Pointer,
                tensor.Data.Length
            );
        }
        catch
        {
            pin.Dispose();
            throw;
        }
    }

    /// <summary>Copies a value's elements in their wire format, into rented memory if there is any.</summary>
    public static InferenceTensor ToTensor(
        string name,
        OrtValue value,
        long maxBytes,
        TensorMemory? memory
    )
    {
        var tensor = ToTensor(name, OnnxNativeApi.HandleOf(value), maxBytes, memory);
        GC.KeepAlive(value);
        return tensor;
    }

    /// <summary>Copies a native value's elements in their wire format, into rented memory if there is any.</summary>
    public static InferenceTensor ToTensor(
        string name,
        nint value,
        long maxBytes,
        TensorMemory? memory
    )
    {
        var (type, shape) = OnnxNativeApi.Describe(value);
        var datatype = OnnxDatatypes.NameOf(type)
            ?? throw new InvalidInputException(
                $"output '{name}' has elements of type {type}, expected one of {OnnxDatatypes.All}."
            );
        var elements = 1L;
        foreach (var dimension in shape)
            elements = checked(elements * dimension);

        var data =
            type is TensorElementType.String
                ? FromTexts(name, value, elements, maxBytes, memory)
                : Copy(
                    name,
                    value,
                    checked(elements * TensorDatatypes.SizeOf(datatype)!.Value),
                    maxBytes,
                    memory
                );
        return new InferenceTensor
        {
            Name = name,
            Datatype = datatype,
            Shape = shape,
            Data = data,
        };
    }

    private static ReadOnlyMemory<byte> Copy(
        string name,
        nint value,
        long size,
        long maxBytes,
        TensorMemory? memory
    )
    {
        CheckSize(name, size, maxBytes);
        // An empty tensor may have no buffer.
        if (size == 0)
            return default;
        var data = Rent((int)size, memory);
        OnnxNativeApi.DataOf(value, data.Length).CopyTo(data.Span);
        return data;
    }

    private static Memory<byte> Rent(int bytes, TensorMemory? memory) =>
        memory is null
            ? GC.AllocateUninitializedArray<byte>(bytes)
            : memory.Rent(bytes).AsMemory(0, bytes);

    private static void CheckSize(string name, long size, long maxBytes)
    {
        if (size > maxBytes)
            throw new InvalidInputException(
                $"output '{name}' has {size:N0} bytes, but the limit is {maxBytes:N0}; send fewer rows per request."
            );
    }

    private static long CountElements(InferenceTensor tensor)
    {
        var elements = 1L;
        for (var i = 0; i < tensor.Shape.Count; i++)
        {
            var dimension = tensor.Shape[i];
            if (dimension < 0 || (dimension > 0 && elements > int.MaxValue / dimension))
                throw new InvalidInputException(
                    $"input '{tensor.Name}': the shape [{string.Join(", ", tensor.Shape)}] is invalid. Expected dimensions of 0 or more, and a total of at most {int.MaxValue:N0} elements."
                );
            elements *= dimension;
        }
        return elements;
    }

    /// <summary>Copies a tensor of strings into a new value.</summary>
    public static OrtValue ToTexts(InferenceTensor tensor)
    {
        var elements = CountElements(tensor);
        var data = tensor.Data.Span;
        // Check before allocating: the shape alone could demand two billion strings.
        if (data.Length < elements * LengthBytes)
            throw Malformed(tensor, elements);
        var value = OrtValue.CreateTensorWithEmptyStrings(
            OrtAllocator.DefaultInstance,
            [.. tensor.Shape]
        );
        try
        {
            for (var i = 0; i < elements; i++)
            {
                if (data.Length < LengthBytes)
                    throw Malformed(tensor, elements);
                var length = BinaryPrimitives.ReadUInt32LittleEndian(data);
                data = data[LengthBytes..];
                if (length > data.Length)
                    throw Malformed(tensor, elements);
                if (length > 0)
                    value.StringTensorSetElementAt(data[..(int)length], i);
                data = data[(int)length..];
            }
            if (data.Length > 0)
                throw Malformed(tensor, elements);
            return value;
        }
        catch
        {
            value.Dispose();
            throw;
        }
    }

    private static InvalidInputException Malformed(InferenceTensor tensor, long elements) =>
        new(
            $"input '{tensor.Name}': expected {elements} BYTES elements, each a uint32 length followed by that many bytes, with no trailing data."
        );

    private static ReadOnlyMemory<byte> FromTexts(
        string name,
        nint value,
        long elements,
        long maxBytes,
        TensorMemory? memory
    )
    {
        var size = 0L;
        for (var i = 0; i < elements; i++)
        {
            size += LengthBytes + OnnxNativeApi.StringLength(value, i);
            CheckSize(name, size, maxBytes);
        }
        var data = Rent((int)size, memory);
        var rest = data.Span;
        for (var i = 0; i < elements; i++)
        {
            var length = (int)OnnxNativeApi.StringLength(value, i);
            BinaryPrimitives.WriteUInt32LittleEndian(rest, (uint)length);
            if (length > 0)
                OnnxNativeApi.CopyString(value, i, rest.Slice(LengthBytes, length));
            rest = rest[(LengthBytes + length)..];
        }
        return data;
    }
}
