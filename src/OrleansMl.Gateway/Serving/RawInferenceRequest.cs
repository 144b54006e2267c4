using System.Buffers.Binary;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.Serving;

/// <summary>Handles a raw body without JSON: the bytes of the model's only input, as a batch of one.</summary>
internal static class RawInferenceRequest
{
    /// <summary>Builds an inference request from a raw body.</summary>
    /// <param name="body">The element of a BYTES input, or all elements of any other.</param>
    /// <param name="memory">The owner of the body's memory.</param>
    /// <exception cref="InvalidInputException">The model does not accept a raw body, or the size is wrong.</exception>
    public static ParsedInferenceRequest Make(
        ReadOnlyMemory<byte> body,
        ModelSignature signature,
        TensorMemory memory
    )
    {
        TensorSignature[] inputs = [.. signature.Inputs.Where(input => !input.Optional)];
        if (inputs is not [var input])
            throw Invalid(
                $"the model has {inputs.Length} inputs, but a raw binary request can hold only one. Send JSON, optionally followed by binary tensors."
            );
        var size = TensorDatatypes.SizeOf(input.Datatype)
            ?? throw Invalid($"input '{input.Name}' has the unknown datatype {input.Datatype}.");
        return new ParsedInferenceRequest(
            new InferenceRequest
            {
                Inputs =
                [
                    new InferenceTensor
                    {
                        Name = input.Name,
                        Datatype = input.Datatype,
                        Shape = Shape(input, size == 0 ? 1 : Elements(input, body, size)),
                        Data = size == 0 ? Text(body, memory) : body,
                    },
                ],
                Memory = memory,
            },
            [],
            [],
            IsOutputBinary: true
        );
    }

    private static long Elements(TensorSignature input, ReadOnlyMemory<byte> body, int size) =>
        body.Length > 0 && body.Length % size == 0
            ? body.Length / size
            : throw Invalid(
                $"input '{input.Name}': expected a multiple of {size} bytes, the size of a {input.Datatype} element, got {body.Length}."
            );

    // The batch dimension is 1. Another dynamic dimension is inferred from the body's length.
    private static long[] Shape(TensorSignature input, long elements)
    {
        if (input.AnyRank)
            return [elements];
        var shape = input.Shape.ToArray();
        if (shape is [< 0, _, ..])
            shape[0] = 1;
        var open = -1;
        var known = 1L;
        for (var i = 0; i < shape.Length; i++)
        {
            if (shape[i] >= 0)
                known =
                    shape[i] > 0 && known > int.MaxValue / shape[i]
                        ? int.MaxValue + 1L
                        : known * shape[i];
            else if (open < 0)
                open = i;
            else
                throw Invalid(
                    $"input '{input.Name}' of shape [{string.Join(", ", input.Shape)}] has more than one variable dimension in addition to the batch dimension. Its shape cannot be inferred from raw bytes, so send JSON with an explicit shape."
                );
        }
        if (open >= 0 && known > 0 && elements % known == 0)
        {
            shape[open] = elements / known;
            known = elements;
        }
        return known == elements
            ? shape
            : throw Invalid(
                $"input '{input.Name}': the body has {elements} {input.Datatype} elements, which is the wrong number for one row of shape [{string.Join(", ", input.Shape)}]."
            );
    }

    private static ReadOnlyMemory<byte> Text(ReadOnlyMemory<byte> body, TensorMemory memory)
    {
        var element = memory.Rent(sizeof(uint) + body.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(element, (uint)body.Length);
        body.CopyTo(element.AsMemory(sizeof(uint)));
        return element.AsMemory(0, sizeof(uint) + body.Length);
    }

    private static InvalidInputException Invalid(string message) =>
        new($"Invalid raw body: {message}");
}
