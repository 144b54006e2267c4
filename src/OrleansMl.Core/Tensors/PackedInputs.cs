using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>
/// Presents an input of shape [N, k] with <see cref="TensorSignature.Columns"/> as k inputs of one column each. Code that reads, monitors
/// or explains columns then treats an imported model like one that was trained here.
/// </summary>
public static class PackedInputs
{
    private static readonly ConditionalWeakTable<ModelSignature, ModelSignature> Expanded = [];

    /// <summary>Returns the signature with one input per column; the same object if it has no packed input.</summary>
    public static ModelSignature Expand(ModelSignature signature) =>
        Expanded.GetValue(signature, static packed =>
            packed.Inputs.Any(input => input.Columns is not null)
                ? packed with
                {
                    Inputs = [.. packed.Inputs.SelectMany(ColumnsOf)],
                }
                : packed
        );

    /// <summary>Converts the tensors of the expanded signature, in its order, to the model's own.</summary>
    public static IReadOnlyList<InferenceTensor> Pack(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> columns
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(columns);
        if (ReferenceEquals(Expand(signature), signature))
            return columns;

        List<InferenceTensor> tensors = [];
        var next = 0;
        foreach (var input in signature.Inputs.TakeWhile(input => !input.Optional))
        {
            var count = input.Columns?.Count ?? 1;
            tensors.Add(
                input.Columns is null
                    ? columns[next]
                    : Join(input.Name, [.. columns.Skip(next).Take(count)])
            );
            next += count;
        }

        // What remains are the optional inputs that the caller sent.
        tensors.AddRange(columns.Skip(next));
        return tensors;
    }

    /// <summary>Rearranges tensors that were packed for other inputs into the column order of a version. Inputs without column names stay as they are.</summary>
    /// <exception cref="InvalidInputException">The version needs a column that the tensors lack.</exception>
    public static IReadOnlyList<InferenceTensor> Repack(
        IReadOnlyList<InferenceTensor> tensors,
        IReadOnlyList<TensorSignature> packedFor,
        ModelSignature version
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        return [.. tensors.Select(Rearrange)];

        InferenceTensor Rearrange(InferenceTensor tensor)
        {
            var given = packedFor.FirstOrDefault(input => input.Name == tensor.Name)?.Columns;
            var wanted = version.Inputs.FirstOrDefault(input => input.Name == tensor.Name)?.Columns;
            if (given is null || wanted is null || given.SequenceEqual(wanted))
                return tensor;
            if (wanted.Except(given).FirstOrDefault() is { } missing)
                throw new InvalidInputException(
                    $"The model's input '{tensor.Name}' needs the column '{missing}', but the request supplied only the columns {string.Join(", ", given)}."
                );

            var columns = Unpack(version with { Inputs = packedFor }, tensor);
            var byName = given.Zip(columns).ToDictionary();
            return Join(tensor.Name, [.. wanted.Select(name => byName[name])]);
        }
    }

    /// <summary>Returns the columns of a packed input's tensor, or any other tensor as it is.</summary>
    public static IReadOnlyList<InferenceTensor> Unpack(
        ModelSignature signature,
        InferenceTensor tensor
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(tensor);
        var columns = signature.Inputs.FirstOrDefault(input => input.Name == tensor.Name)?.Columns;
        if (columns is null || tensor.Shape is not [var rows, var width] || width != columns.Count)
            return [tensor];

        var size = TensorDatatypes.SizeOf(tensor.Datatype) ?? 0;
        List<byte>[] data = [.. columns.Select(_ => new List<byte>((int)rows * size))];
        var rest = tensor.Data.Span;
        for (var i = 0L; i < rows * width; i++)
        {
            var length = LengthOfFirst(rest, size);
            data[i % width].AddRange(rest[..length]);
            rest = rest[length..];
        }
        return
        [
            .. columns.Select(
                (name, i) =>
                    tensor with
                    {
                        Name = name,
                        Shape = [rows, 1],
                        Data = data[i].ToArray(),
                    }
            ),
        ];
    }

    /// <summary>Interleaves tensors of shape [N, 1] into one of shape [N, k].</summary>
    internal static InferenceTensor Join(string name, IReadOnlyList<InferenceTensor> columns)
    {
        var size = TensorDatatypes.SizeOf(columns[0].Datatype) ?? 0;
        var data = new byte[columns.Sum(column => column.Data.Length)];
        var read = new int[columns.Count];
        var written = 0;
        for (var i = 0; written < data.Length; i = (i + 1) % read.Length)
        {
            var rest = columns[i].Data.Span[read[i]..];
            var length = LengthOfFirst(rest, size);
            rest[..length].CopyTo(data.AsSpan(written));
            read[i] += length;
            written += length;
        }
        return columns[0] with
        {
            Name = name,
            Shape = [columns[0].Shape[0], columns.Count],
            Data = data,
        };
    }

    private static IEnumerable<TensorSignature> ColumnsOf(TensorSignature input) =>
        input.Columns?.Select(
            (column, i) =>
                input with
                {
                    Name = column,
                    Shape = [-1, 1],
                    AllowsMissing =
                        input.AllowsMissing && input.RequiredColumns?.Contains(i) != true,
                    Columns = null,
                    RequiredColumns = null,
                }
        )
        ?? [input];

    private static int LengthOfFirst(ReadOnlySpan<byte> elements, int size) =>
        size > 0 ? size : sizeof(uint) + (int)BinaryPrimitives.ReadUInt32LittleEndian(elements);
}
