using System.Numerics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>Creates zero-filled tensors for probing a model.</summary>
public static class BlankTensor
{
    // BYTES layout: a four-byte little-endian length, then the string. Models that parse numbers reject an empty string.
    private static ReadOnlySpan<byte> Zero => [1, 0, 0, 0, (byte)'0'];

    /// <summary>Creates a tensor whose numbers are 0, booleans false and strings "0".</summary>
    /// <exception cref="InvalidInputException">The tensor exceeds the size limit.</exception>
    public static InferenceTensor Of(TensorSignature input, IReadOnlyList<long> shape)
    {
        var data = new byte[CheckSize(input, shape)];
        if (input.Datatype == TensorDatatypes.Bytes)
        {
            for (var at = 0; at < data.Length; at += Zero.Length)
                Zero.CopyTo(data.AsSpan(at));
        }
        return new InferenceTensor
        {
            Name = input.Name,
            Datatype = input.Datatype,
            Shape = shape,
            Data = data,
        };
    }

    /// <summary>Returns a tensor's size in bytes.</summary>
    /// <exception cref="InvalidInputException">No request can hold the tensor.</exception>
    public static int CheckSize(TensorSignature input, IReadOnlyList<long> shape)
    {
        var bytes = Bytes(input, shape);
        return bytes <= int.MaxValue
            ? (int)bytes
            : throw new InvalidInputException(
                $"the input '{input.Name}' with shape [{string.Join(", ", shape)}] has more than {int.MaxValue:N0} bytes."
            );
    }

    public static BigInteger Bytes(TensorSignature input, IReadOnlyList<long> shape)
    {
        ArgumentNullException.ThrowIfNull(input);
        ArgumentNullException.ThrowIfNull(shape);
        var size =
            input.Datatype == TensorDatatypes.Bytes
                ? Zero.Length
                : TensorDatatypes.SizeOf(input.Datatype) ?? 0;
        return shape.Aggregate(new BigInteger(size), (product, dimension) => product * dimension);
    }
}
