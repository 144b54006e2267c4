using System.Buffers.Binary;
using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Tensors;

/// <summary>Validates a request against a model's signature before it reaches an engine. Errors name the model, the tensor, and the expected and actual values.</summary>
public static class TensorValidation
{
    private const int MaxNamed = 20;

    /// <summary>Validates a request and returns its inputs in signature order. Inputs with a default may be absent.</summary>
    /// <exception cref="InvalidInputException">A tensor's name, datatype, rank, shape, size or values are wrong.</exception>
    public static IReadOnlyList<InferenceTensor> Check(
        ModelVersionId model,
        ModelSignature signature,
        InferenceRequest request
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(request);
        var expected = ExpectedInput.Of(signature);
        var inputs = request.Inputs as InferenceTensor[] ?? [.. request.Inputs ?? []];
        var ordered = new InferenceTensor[expected.Length];
        for (var place = 0; place < inputs.Length; place++)
        {
            var tensor = inputs[place] ?? throw Error(model, "an input is null.");

            // Most requests list tensors in signature order. With a thousand inputs, searching for each would dominate the cost.
            var index =
                place < expected.Length && expected[place].Signature.Name == tensor.Name
                    ? place
                    : IndexOf(signature.Inputs, tensor.Name);
            if (index < 0)
                throw Error(
                    model,
                    $"unknown input '{tensor.Name}'; expected {Names(signature.Inputs)}.",
                    ErrorCauses.UnknownInput,
                    tensor.Name
                );
            if (ordered[index] is not null)
                throw Error(model, $"input '{tensor.Name}' was given twice.");

            var input = expected[index];
            var widened = TensorWidening.Widen(tensor, input.Signature.Datatype);
            CheckTensor(model, input, widened);
            ordered[index] = input.Speller?.Respell(widened) ?? widened;
        }

        var isWhole = inputs.Length == ordered.Length;
        for (var i = 0; !isWhole && i < ordered.Length; i++)
        {
            if (ordered[i] is null && !signature.Inputs[i].Optional)
                throw Error(
                    model,
                    $"input '{signature.Inputs[i].Name}' is missing; expected {Names(signature.Inputs)}.",
                    ErrorCauses.MissingValue,
                    signature.Inputs[i].Name
                );
        }
        CheckBatch(model, expected, ordered);
        CheckOutputs(model, signature.Outputs, request.Outputs ?? []);
        return isWhole ? ordered : [.. ordered.Where(tensor => tensor is not null)];
    }

    internal static void CheckTensor(
        ModelVersionId model,
        ExpectedInput input,
        InferenceTensor tensor
    )
    {
        var expected = input.Signature;
        if (tensor.Datatype != expected.Datatype)
            throw Error(
                model,
                $"input '{tensor.Name}': expected datatype {expected.Datatype}, got {tensor.Datatype}; send {expected.Datatype}.",
                ErrorCauses.InvalidValue,
                tensor.Name
            );
        var shape = tensor.Shape as long[] ?? [.. tensor.Shape ?? []];
        if (shape.Length != input.Shape.Length && !expected.AnyRank)
            throw Error(
                model,
                $"input '{tensor.Name}': expected {input.Shape.Length} dimensions (shape {Write(expected)}), got {shape.Length} (shape {Write(shape)})."
            );
        long elements = 1;
        for (var i = 0; i < shape.Length; i++)
        {
            if (
                shape[i] < 0
                || (!expected.AnyRank && input.Shape[i] >= 0 && shape[i] != input.Shape[i])
            )
                throw Error(
                    model,
                    $"input '{tensor.Name}': expected shape {Write(expected)}{(input.Shape.Contains(-1) ? " (-1: any size)" : "")}, got {Write(shape)}."
                );
            if (shape[i] > 1 && elements > int.MaxValue / shape[i])
                throw Error(
                    model,
                    $"input '{tensor.Name}': shape {Write(shape)} has more than {int.MaxValue} elements."
                );
            elements *= shape[i];
        }
        CheckData(model, tensor, elements, input);
    }

    private static void CheckData(
        ModelVersionId model,
        InferenceTensor tensor,
        long elements,
        ExpectedInput input
    )
    {
        var expected = input.Signature;
        var size = input.ElementSize
            ?? throw Error(
                model,
                $"input '{tensor.Name}': datatype {tensor.Datatype} is not supported."
            );
        var data = tensor.Data.Span;
        if (size == 0)
        {
            CheckBytes(model, tensor, elements);
            return;
        }
        if (data.Length != elements * size)
            throw Error(
                model,
                $"input '{tensor.Name}': expected {elements * size} bytes for {elements} {tensor.Datatype} elements of shape {Write(tensor.Shape)}, got {data.Length}."
            );
        // Imported models may expect infinities, for example in masks.
        var allowsInfinite = expected.Dimensions is not null;
        var bad = FirstBad(tensor.Datatype, data, expected.AllowsMissing, allowsInfinite);
        if (bad is { } found)
            throw Error(
                model,
                $"input '{tensor.Name}': expected {found.Expected} values, got {found.Value} at element {found.Index}.",
                found.Value is "NaN" ? ErrorCauses.MissingValue : ErrorCauses.InvalidValue,
                tensor.Name
            );
    }

    private static void CheckBytes(ModelVersionId model, InferenceTensor tensor, long elements)
    {
        var data = tensor.Data.Span;
        var offset = 0;
        for (long i = 0; i < elements; i++)
        {
            if (
                data.Length - offset < sizeof(uint)
                || BinaryPrimitives.ReadUInt32LittleEndian(data[offset..])
                    > data.Length - offset - sizeof(uint)
            )
                throw Error(
                    model,
                    $"input '{tensor.Name}': expected {elements} BYTES elements, each a uint32 length followed by its bytes; the data ends inside element {i}."
                );
            offset += sizeof(uint) + (int)BinaryPrimitives.ReadUInt32LittleEndian(data[offset..]);
        }
        if (offset != data.Length)
            throw Error(
                model,
                $"input '{tensor.Name}': expected {offset} bytes for {elements} BYTES elements, got {data.Length}."
            );
    }

    private static (long Index, string Expected, string Value)? FirstBad(
        string datatype,
        ReadOnlySpan<byte> data,
        bool allowsMissing,
        bool allowsInfinite
    )
    {
        var expected = allowsMissing ? "finite (NaN: missing)" : "finite";
        switch (datatype)
        {
            case "FP32":
                return First(MemoryMarshal.Cast<byte, float>(data));
            case "FP64":
                return First(MemoryMarshal.Cast<byte, double>(data));
            case "FP16":
                return First(MemoryMarshal.Cast<byte, Half>(data));
            case "BF16":
                var brains = MemoryMarshal.Cast<byte, ushort>(data);
                for (var i = 0; i < brains.Length; i++)
                {
                    // BF16 is the upper half of a float.
                    var value = BitConverter.UInt32BitsToSingle((uint)brains[i] << 16);
                    if (IsBad(value))
                        return (i, expected, $"{value}");
                }
                return null;
            case "BOOL":
                var index = data.IndexOfAnyExcept((byte)0, (byte)1);
                return index < 0 ? null : (index, "0 or 1", $"{data[index]}");
            default:
                return null;
        }

        (long, string, string)? First<T>(ReadOnlySpan<T> numbers)
            where T : IFloatingPointIeee754<T>
        {
            // Check in one vectorized pass; locate the bad element only on failure.
            var isGood =
                numbers.Length > 1
                && (allowsMissing, allowsInfinite) switch
                {
                    (true, true) => true,
                    (true, false) => !TensorPrimitives.IsInfinityAny(numbers),
                    (false, true) => !TensorPrimitives.IsNaNAny(numbers),
                    _ => TensorPrimitives.IsFiniteAll(numbers),
                };
            for (var i = 0; !isGood && i < numbers.Length; i++)
            {
                if (IsBad(numbers[i]))
                    return (i, expected, $"{numbers[i]}");
            }
            return null;
        }

        bool IsBad<T>(T value)
            where T : INumberBase<T> =>
            T.IsNaN(value) ? !allowsMissing : T.IsInfinity(value) && !allowsInfinite;
    }

    private static void CheckBatch(
        ModelVersionId model,
        ExpectedInput[] inputs,
        InferenceTensor?[] tensors
    )
    {
        if (tensors is not [{ Shape: [var rows, ..] } first, ..])
            return;
        for (var i = 1; i < tensors.Length; i++)
        {
            if (inputs[i].HasRowsOfFirst && tensors[i] is { } tensor && tensor.Shape[0] != rows)
                throw Error(
                    model,
                    $"inputs have different batch sizes: '{first.Name}' has {Plurals.Count(rows, "row")}, '{tensor.Name}' has {tensor.Shape[0]}."
                );
        }
    }

    private static void CheckOutputs(
        ModelVersionId model,
        IReadOnlyList<TensorSignature> outputs,
        IReadOnlyList<string> requested
    )
    {
        for (var i = 0; i < requested.Count; i++)
        {
            if (IndexOf(outputs, requested[i]) < 0)
                throw Error(model, $"unknown output '{requested[i]}'; expected {Names(outputs)}.");
            for (var j = 0; j < i; j++)
            {
                if (requested[j] == requested[i])
                    throw Error(model, $"output '{requested[i]}' was requested twice.");
            }
        }
    }

    private static int IndexOf(IReadOnlyList<TensorSignature> tensors, string name)
    {
        for (var i = 0; i < tensors.Count; i++)
        {
            if (tensors[i].Name == name)
                return i;
        }
        return -1;
    }

    private static string Names(IReadOnlyList<TensorSignature> tensors) =>
        string.Join(
            ", ",
            tensors
                .Take(MaxNamed)
                .Select(tensor =>
                    $"'{tensor.Name}' ({tensor.Datatype} {Write(tensor)}{(tensor.Optional ? ", with a default" : "")})"
                )
        ) + (tensors.Count > MaxNamed ? $" and {tensors.Count - MaxNamed} more" : "");

    private static string Write(TensorSignature tensor) =>
        tensor.AnyRank ? "of any shape" : Write(tensor.Shape);

    private static string Write(IReadOnlyList<long> shape) => $"[{string.Join(", ", shape)}]";

    private static InvalidInputException Error(
        ModelVersionId model,
        string message,
        string? cause = null,
        string? input = null
    ) => new($"model {model}: {message}") { Cause = cause, Input = input };
}
