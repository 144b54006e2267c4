using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving;

/// <summary>The binary data after a request's JSON. Tensors consume it in the order in which the JSON lists them.</summary>
internal sealed class BinaryTensors(ReadOnlyMemory<byte> bytes, TensorMemory memory)
{
    private ReadOnlyMemory<byte> _rest = bytes;

    /// <summary>Returns the next tensor's bytes, copying them only if they are misaligned.</summary>
    /// <exception cref="InvalidInputException">Too few bytes remain.</exception>
    public ReadOnlyMemory<byte> Take(string name, string datatype, long size)
    {
        if (size < 0 || size > _rest.Length)
            throw new InvalidInputException(
                $"input '{name}': expected binary_data_size to be 0 to {_rest.Length} (the bytes remaining after the JSON), got {size}."
            );
        var data = _rest[..(int)size];
        _rest = _rest[(int)size..];
        var element = TensorDatatypes.SizeOf(datatype)
            ?? throw new InvalidInputException(
                $"input '{name}': the datatype '{datatype}' is not supported. Use {TensorElements.AllNames}. Binary inputs can also use BF16."
            );
        return element <= 1 || IsAligned(data, element) ? data : Copy(data);
    }

    /// <summary>Rejects bytes that belong to no tensor.</summary>
    /// <exception cref="InvalidInputException">Unconsumed bytes remain.</exception>
    public void RequireEnd()
    {
        if (_rest.Length > 0)
            throw new InvalidInputException(
                $"The request body ends with {_rest.Length} bytes that belong to no tensor. Each binary input must declare its size in the parameter binary_data_size."
            );
    }

    // Array data stays 8-byte aligned even when the GC moves it.
    private static bool IsAligned(ReadOnlyMemory<byte> data, int element) =>
        MemoryMarshal.TryGetArray(data, out var segment) && segment.Offset % element == 0;

    private Memory<byte> Copy(ReadOnlyMemory<byte> data)
    {
        var copy = memory.Rent(data.Length).AsMemory(0, data.Length);
        data.CopyTo(copy);
        return copy;
    }
}
