using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;

namespace OrleansMl.Core.Tensors;

/// <summary>
/// Maps model outputs to columns losslessly. Scalars become Number or Integer, booleans Boolean, BYTES Text, and several FP32 or FP16 values
/// per row a Vector. Several integers per row, and shapes that vary, become a Tensor.
/// </summary>
public sealed class OutputColumns
{
    private readonly ModelSignature _signature;

    private OutputColumns(ModelSignature signature, IReadOnlyList<DatasetColumn> columns)
    {
        _signature = signature;
        Columns = columns;
    }

    /// <summary>One column per output, in signature order.</summary>
    public IReadOnlyList<DatasetColumn> Columns { get; }

    /// <summary>Finds each output's column.</summary>
    /// <exception cref="InvalidInputException">An output cannot be stored in a column losslessly.</exception>
    public static OutputColumns Of(ModelSignature signature, string prefix)
    {
        ArgumentNullException.ThrowIfNull(signature);
        return new OutputColumns(signature, [.. signature.Outputs.Select(o => Column(o, prefix))]);
    }

    /// <summary>Converts a response's outputs to values of <see cref="Columns"/>.</summary>
    /// <exception cref="InvalidInputException">An output is missing, has the wrong row count or width, or contains a value that cannot be stored.</exception>
    public IReadOnlyList<ColumnBatch> ToColumns(IReadOnlyList<InferenceTensor> outputs, int rows)
    {
        ArgumentNullException.ThrowIfNull(outputs);
        var columns = new ColumnBatch[Columns.Count];
        for (var i = 0; i < columns.Length; i++)
        {
            var name = _signature.Outputs[i].Name;
            var tensor = outputs.FirstOrDefault(output => output.Name == name)
                ?? throw new InvalidInputException(
                    $"The model did not return the output '{name}'."
                );
            if (tensor.Shape.Count == 0 || tensor.Shape[0] != rows)
                throw new InvalidInputException(
                    $"The model returned output '{name}' with shape [{string.Join(", ", tensor.Shape)}] for {rows} rows; expected one output row per input row."
                );
            columns[i] = Values(tensor, Columns[i], rows);
        }
        return columns;
    }

    private static DatasetColumn Column(TensorSignature output, string prefix)
    {
        var inner = output.Shape.Skip(1).ToList();
        var known = output.Shape.Count > 0 && output.Shape[0] < 0 && inner.TrueForAll(d => d >= 1);
        var width = inner.Aggregate(1L, (product, d) => product * d);
        ColumnKind? kind = output.Datatype switch
        {
            "FP32" or "FP16" => width == 1 ? ColumnKind.Number : ColumnKind.Vector,
            "FP64" when width == 1 => ColumnKind.Number,
            "BOOL" when width == 1 => ColumnKind.Boolean,
            TensorDatatypes.Bytes when width == 1 => ColumnKind.Text,
            "UINT8"
            or "UINT16"
            or "UINT32"
            or "UINT64"
            or "INT8"
            or "INT16"
            or "INT32"
            or "INT64" when width == 1 => ColumnKind.Integer,
            _ => null,
        };
        if (
            output.Shape is [< 0, _, ..]
            && (!known || kind is null)
            && output.Datatype is "FP32" or "FP16" or "INT32" or "INT64"
        )
            return new DatasetColumn
            {
                Name = prefix + output.Name,
                Kind = ColumnKind.Tensor,
                Shape = inner.ConvertAll(length =>
                    length < 1 ? TensorColumns.Variable : (int)length
                ),
                Datatype = output.Datatype is "FP32" or "FP16"
                    ? TensorColumns.Floats
                    : TensorColumns.Integers,
            };
        if (!known || kind is null || width > int.MaxValue)
            throw new InvalidInputException(
                $"The model's output '{output.Name}' ({output.Datatype} [{string.Join(", ", output.Shape)}]) cannot be stored as a column: expected one value per row, or several of the type FP32, FP16, INT32 or INT64. Wrap the model in a pipeline that selects the values you need."
            );
        return new DatasetColumn
        {
            Name = prefix + output.Name,
            Kind = kind.Value,
            Shape = kind is ColumnKind.Vector ? [(int)width] : [],
            Nullable = kind is ColumnKind.Number,
        };
    }

    private static ColumnBatch Values(InferenceTensor tensor, DatasetColumn column, int rows)
    {
        if (column.Kind is ColumnKind.Tensor)
            return new ColumnBatch { Tensors = Cells(tensor, column, rows) };

        var data = tensor.Data.Span;
        var width = column.Shape.Count == 0 ? 1 : column.Shape[0];
        var size = TensorDatatypes.SizeOf(tensor.Datatype) ?? 0;
        if (size > 0 && data.Length != (long)rows * width * size)
            throw new InvalidInputException(
                $"The model returned output '{tensor.Name}' with shape [{string.Join(", ", tensor.Shape)}]; expected {width} values per row."
            );
        switch (column.Kind)
        {
            case ColumnKind.Vector:
                return new ColumnBatch { Vectors = Singles(tensor.Datatype, data) };
            case ColumnKind.Number when tensor.Datatype == "FP64":
                return new ColumnBatch
                {
                    Numbers = MemoryMarshal.Cast<byte, double>(data).ToArray(),
                };
            case ColumnKind.Number:
                return new ColumnBatch
                {
                    Numbers = Array.ConvertAll(Singles(tensor.Datatype, data), n => (double)n),
                };
            case ColumnKind.Boolean:
                return new ColumnBatch
                {
                    Booleans = MemoryMarshal.Cast<byte, bool>(data).ToArray(),
                };
            case ColumnKind.Text:
                return new ColumnBatch { Texts = Texts(tensor, rows) };
            default:
                return new ColumnBatch { Integers = Integers(tensor, data) };
        }
    }

    private static TensorCell[] Cells(InferenceTensor tensor, DatasetColumn column, int rows)
    {
        int[] shape = [.. tensor.Shape.Skip(1).Select(length => (int)length)];
        var size = tensor.Data.Length / Math.Max(1, rows);
        return
        [
            .. Enumerable
                .Range(0, rows)
                .Select(row => tensor.Data.Slice(row * size, size))
                .Select(data =>
                    column.Datatype is TensorColumns.Integers
                        ? new TensorCell(shape, Integers(tensor, data.Span))
                        : new TensorCell(shape, Singles(tensor.Datatype, data.Span))
                ),
        ];
    }

    private static float[] Singles(string datatype, ReadOnlySpan<byte> data) =>
        datatype == "FP16"
            ? Array.ConvertAll(MemoryMarshal.Cast<byte, Half>(data).ToArray(), h => (float)h)
            : MemoryMarshal.Cast<byte, float>(data).ToArray();

    private static long[] Integers(InferenceTensor tensor, ReadOnlySpan<byte> data)
    {
        try
        {
            return tensor.Datatype switch
            {
                "INT8" => Convert<sbyte>(data),
                "INT16" => Convert<short>(data),
                "INT32" => Convert<int>(data),
                "UINT8" => Convert<byte>(data),
                "UINT16" => Convert<ushort>(data),
                "UINT32" => Convert<uint>(data),
                "UINT64" => Convert<ulong>(data),
                _ => MemoryMarshal.Cast<byte, long>(data).ToArray(),
            };
        }
        catch (OverflowException error)
        {
            throw new InvalidInputException(
                $"The model's output '{tensor.Name}' has a value above {long.MaxValue}, the maximum for an integer column.",
                error
            );
        }
    }

    private static long[] Convert<T>(ReadOnlySpan<byte> data)
        where T : unmanaged, System.Numerics.INumberBase<T> =>
        Array.ConvertAll(MemoryMarshal.Cast<byte, T>(data).ToArray(), long.CreateChecked);

    private static string[] Texts(InferenceTensor tensor, int rows)
    {
        try
        {
            return TensorValues.Texts(
                tensor,
                rows,
                new UTF8Encoding(false, throwOnInvalidBytes: true)
            );
        }
        catch (DecoderFallbackException error)
        {
            throw new InvalidInputException(
                $"The model's output '{tensor.Name}' is not valid UTF-8 text and cannot be stored in a column.",
                error
            );
        }
    }
}
