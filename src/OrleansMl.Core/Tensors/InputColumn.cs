using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Graphs;

namespace OrleansMl.Core.Tensors;

/// <summary>Binds a dataset column to a model input.</summary>
internal sealed class InputColumn(ModelInput input, DatasetColumn column)
{
    private const int MaxShown = 40;

    private const int MaxRepeatSlots = 512;

    // Vectors are stored as FP32, where 2^24 + 1 becomes 2^24.
    private const float FirstRoundedInteger = 1 << 24;

    private readonly byte[][] _words =
    [
        Encoding.UTF8.GetBytes(CategoryText.Of(column, false)),
        Encoding.UTF8.GetBytes(CategoryText.Of(column, true)),
    ];

    private readonly byte[]? _imputed = input.Signature.ImputedValue is { } value
        ? Encoding.UTF8.GetBytes(value)
        : null;

    private readonly (long[] Shape, bool IsChannelsFirst)? _image = column
        is { Kind: ColumnKind.Image, Shape.Count: >= 2 }
        ? ImageLayouts.Find(input.Signature, column.Shape)
        : null;

    public DatasetColumn Column => column;

    /// <summary>Checks whether the column's type is compatible with the input.</summary>
    public bool Fits()
    {
        var shape = input.Signature.Shape;
        if (shape.Count == 0 || shape[0] >= 0)
            return false;
        if (input.Signature.Kind is ColumnKind.ImageFile)
            return column.Kind is ColumnKind.ImageFile or ColumnKind.Text;
        if (column is { Kind: ColumnKind.Image, Shape.Count: >= 2 })
            return _image is not null && input.Signature.Datatype is "UINT8" or "FP32";

        var inner = shape.Skip(1).ToList();
        if (column.Kind is ColumnKind.Tensor)
            return input is { Size: > 0, IsDate: false, Signature.Datatype: not "BF16" }
                && (
                    column.Shape.Any(length => length < 0)
                    || RowShapes.Fit(inner, column.Shape) is not null
                );

        var elements = column.Shape.Aggregate(1L, (product, d) => product * d);
        var isShaped =
            inner.TrueForAll(d => d >= 0)
                ? inner.Aggregate(1L, (product, d) => product * d) == elements
            : column.Shape.Count == 0 ? inner.TrueForAll(d => d is -1 or 1)
            : RowShapes.Fit(inner, elements) is not null;
        var datatype = input.Signature.Datatype;
        return isShaped
            && column.Kind switch
            {
                ColumnKind.Image => datatype is "UINT8" or "FP32",
                ColumnKind.ImageFile => false,
                ColumnKind.Vector => input is { Size: > 0, IsDate: false } && datatype != "BF16",
                // Timestamps and numbers have no common unit, so numeric inputs do not accept dates.
                ColumnKind.Date => input.Signature.Kind is ColumnKind.Date || input.Size == 0,
                // Strings are read cell by cell, as in a request.
                ColumnKind.Text => input.Size >= 0 && datatype != "BF16",
                _ => input.Signature.Kind is not ColumnKind.Date
                    && input.Size >= 0
                    && datatype != "BF16",
            };
    }

    /// <summary>Reads the rows into a tensor, which is complete only if no row was rejected.</summary>
    /// <param name="values">The column.</param>
    /// <param name="rows">Which rows to read.</param>
    /// <param name="rejected">Receives the cells that the input cannot take.</param>
    /// <param name="unseen">Receives the categories that training never saw, and the implausible numbers.</param>
    /// <param name="imputed">Receives the missing cells that were imputed; null: none are imputed.</param>
    /// <param name="images">The files of an image column.</param>
    public InferenceTensor Read(
        ColumnBatch values,
        ReadOnlySpan<int> rows,
        List<CellNote> rejected,
        List<CellNote> unseen,
        List<CellNote>? imputed = null,
        IImageFiles? images = null
    ) =>
        values.Tensors is { } cells
            ? TensorCells.Stack(input, column.Name, cells, rows, rejected)
            : new()
            {
                Name = input.Signature.Name,
                Datatype = input.Signature.Datatype,
                Shape = [rows.Length, .. Inner()],
                Data = column.Kind switch
                {
                    ColumnKind.Image => Wide((ReadOnlySpan<byte>)values.Pixels, rows),
                    ColumnKind.Vector when input.Signature.Datatype is "FP32" or "FP64" => Wide(
                        (ReadOnlySpan<float>)values.Vectors,
                        rows
                    ),
                    ColumnKind.Vector => Elements(values.Vectors, rows, rejected),
                    ColumnKind.ImageFile => Files(values, rows, rejected, images),
                    ColumnKind.Number
                    or ColumnKind.Integer when TryReadSingles(values, rows) is { } singles =>
                        singles,
                    _ => Cells(values, rows, rejected, unseen, imputed),
                },
            };

    private IEnumerable<long> Inner()
    {
        if (_image is { } image)
            return image.Shape;

        var inner = input.Signature.Shape.Skip(1);
        if (inner.All(d => d >= 0))
            return inner;
        return column.Shape.Count == 0
            ? inner.Select(_ => 1L)
            : RowShapes.Fit([.. inner], column.Shape.Aggregate(1L, (product, d) => product * d))!;
    }

    /// <summary>Converts numbers for an FP32 input. Returns null for another input, or if a cell must be rejected, imputed or noted.</summary>
    private byte[]? TryReadSingles(ColumnBatch values, ReadOnlySpan<int> rows)
    {
        if (input.Signature.Datatype != "FP32")
            return null;

        var plausible = input.Signature.Plausible;
        var takesMissing = input.Signature.AllowsMissing && _imputed is null;
        var numbers = column.Kind is ColumnKind.Number ? values.Numbers : null;
        var data = new byte[rows.Length * sizeof(float)];
        var singles = MemoryMarshal.Cast<byte, float>(data.AsSpan());
        for (var i = 0; i < rows.Length; i++)
        {
            var row = rows[i];
            singles[i] = (float)(numbers is null ? IntegerOrNaN(values, row) : numbers[row]);
            if (!float.IsFinite(singles[i]) && !(takesMissing && float.IsNaN(singles[i])))
                return null;
            if (plausible?.Excludes(singles[i]) == true)
                return null;
        }
        return data;
    }

    private static double IntegerOrNaN(ColumnBatch values, int row) =>
        values.Missing is { } missing && missing[row] ? double.NaN : values.Integers![row];

    private ReadOnlyMemory<byte> Cells(
        ColumnBatch values,
        ReadOnlySpan<int> rows,
        List<CellNote> rejected,
        List<CellNote> unseen,
        List<CellNote>? imputed
    )
    {
        var data = new ArrayBufferWriter<byte>(Math.Max(1, rows.Length * Math.Max(input.Size, 16)));
        var text = new ArrayBufferWriter<byte>();
        // The readers intern categories, so a repeated string object can copy its earlier element.
        var texts = column.Kind is ColumnKind.Text ? values.Texts : null;
        var slots = texts is null ? 1 : 1 << int.Log2(Math.Min(rows.Length, MaxRepeatSlots));
        var repeats = new (string? Text, int Start, int Length)[slots];
        foreach (var row in rows)
        {
            var cell = texts?[row];
            ref var repeat = ref repeats[RuntimeHelpers.GetHashCode(cell) & (slots - 1)];
            if (cell is not null && ReferenceEquals(cell, repeat.Text))
            {
                data.WrittenSpan.Slice(repeat.Start, repeat.Length)
                    .CopyTo(data.GetSpan(repeat.Length));
                data.Advance(repeat.Length);
                continue;
            }

            text.ResetWrittenCount();
            var isMissing = IsMissing(values, row);
            if (isMissing && imputed is not null && TryImpute(data))
            {
                imputed.Add(new CellNote(row, column.Name, input.Signature.ImputedValue!));
                continue;
            }
            if (!isMissing && column.Kind is ColumnKind.Text)
                Encoding.UTF8.GetBytes(values.Texts![row], text);
            var target = data.GetSpan(ModelInput.ElementBytes + text.WrittenCount + LongestWord);
            if (
                !(
                    isMissing
                        ? input.TryWriteMissing(target, out var written)
                        : TryWrite(values, row, text.WrittenSpan, target, out written)
                )
            )
            {
                rejected.Add(
                    new CellNote(row, column.Name, Reason(values, row, isMissing))
                    {
                        IsMissing = isMissing,
                    }
                );
                continue;
            }
            if (input.IsUnseen(target[..written]))
                unseen.Add(new CellNote(row, column.Name, Show(values, row)));
            else if (input.IsImplausible(target[..written]))
                unseen.Add(
                    new CellNote(row, column.Name, Show(values, row)) { IsImplausible = true }
                );
            else if (cell is not null)
                repeat = (cell, data.WrittenCount, written);
            data.Advance(written);
        }
        return data.WrittenMemory;
    }

    private byte[] Files(
        ColumnBatch values,
        ReadOnlySpan<int> rows,
        List<CellNote> rejected,
        IImageFiles? images
    )
    {
        if (images is null)
            throw new InvalidInputException(
                $"Column '{column.Name}' holds image files, which this operation does not support."
            );

        List<byte[]> files = new(rows.Length);
        foreach (var row in rows)
        {
            if (values.Texts![row] is { } key)
                files.Add(images.Read(key));
            else if (input.Signature.AllowsMissing)
                files.Add([]);
            else
                rejected.Add(new CellNote(row, column.Name, Reason(values, row, isMissing: true)));
        }
        return TensorValues.OfBytes(files);
    }

    /// <summary>Converts vectors to a datatype that cannot hold every float, as that of token IDs.</summary>
    private byte[] Elements(
        ReadOnlySpan<float> values,
        ReadOnlySpan<int> rows,
        List<CellNote> rejected
    )
    {
        var width = column.Shape.Aggregate(1, (product, d) => product * d);
        var data = new byte[rows.Length * width * input.Size];
        for (var i = 0; i < rows.Length; i++)
        {
            for (var element = 0; element < width; element++)
            {
                var value = values[(rows[i] * width) + element];
                var mayBeRounded = Math.Abs(value) >= FirstRoundedInteger;
                if (
                    !mayBeRounded
                    && input.TryWrite(
                        (double)value,
                        data.AsSpan(((i * width) + element) * input.Size),
                        out _
                    )
                )
                    continue;

                rejected.Add(
                    new CellNote(
                        rows[i],
                        column.Name,
                        mayBeRounded
                            ? $"'{column.Name}' contains {value:F0}, expected an integer below 16,777,216: vectors are stored as 32-bit floats, which round larger ones; import the column again as a tensor"
                            : $"'{column.Name}' contains {value}, expected {input.Expected}"
                    )
                );
                break;
            }
        }
        return data;
    }

    private bool TryImpute(ArrayBufferWriter<byte> data)
    {
        if (
            _imputed is null
            || !input.TryWrite(
                _imputed,
                data.GetSpan(ModelInput.ElementBytes + _imputed.Length),
                out var written
            )
        )
            return false;
        data.Advance(written);
        return true;
    }

    private int LongestWord => Math.Max(_words[0].Length, _words[1].Length);

    private bool TryWrite(
        ColumnBatch values,
        int row,
        ReadOnlySpan<byte> text,
        Span<byte> target,
        out int written
    )
    {
        switch (column.Kind)
        {
            case ColumnKind.Number:
                return input.TryWrite(values.Numbers![row], target, out written);
            case ColumnKind.Integer:
                return input.TryWrite(values.Integers![row], target, out written);
            case ColumnKind.Boolean:
                var value = values.Booleans![row];
                return input.TryWrite(value, _words[value ? 1 : 0], target, out written);
            case ColumnKind.Date when input.Size == 0:
                return input.TryWrite(
                    Encoding.UTF8.GetBytes(DatasetDates.Format(values.Integers![row])),
                    target,
                    out written
                );
            case ColumnKind.Date:
                return input.TryWriteInteger(values.Integers![row], target, out written);
            default:
                return input.TryWrite(text, target, out written);
        }
    }

    private bool IsMissing(ColumnBatch values, int row) =>
        column.Kind switch
        {
            ColumnKind.Number => double.IsNaN(values.Numbers![row]),
            ColumnKind.Text => values.Texts![row] is null,
            _ => values.Missing?[row] == true,
        };

    private string Reason(ColumnBatch values, int row, bool isMissing) =>
        isMissing
            ? $"'{column.Name}' has no value"
            : $"'{column.Name}' is '{Show(values, row)}', expected {input.Expected}";

    private string Show(ColumnBatch values, int row)
    {
        var text =
            column.Kind is ColumnKind.Number
                ? values.Numbers![row].ToString(CultureInfo.InvariantCulture)
                : CategoryText.Of(column, values, row)!;
        return text.Length <= MaxShown ? text : $"{text[..MaxShown]}…";
    }

    private ReadOnlyMemory<byte> Wide<T>(ReadOnlySpan<T> values, ReadOnlySpan<int> rows)
        where T : unmanaged, INumberBase<T>
    {
        var width = column.Shape.Aggregate(1, (product, d) => product * d);
        var taken = new T[rows.Length * width];
        for (var i = 0; i < rows.Length; i++)
            values.Slice(rows[i] * width, width).CopyTo(taken.AsSpan(i * width));
        if (_image is { IsChannelsFirst: true } && column.Shape is [_, _, > 1 and var channels])
            taken = ImageLayouts.ToChannelsFirst(taken, width / channels, channels);

        return input.Signature.Datatype switch
        {
            "FP32" when typeof(T) != typeof(float) => Bytes(
                Array.ConvertAll(taken, float.CreateTruncating)
            ),
            "FP64" => Bytes(Array.ConvertAll(taken, double.CreateTruncating)),
            _ => Bytes(taken),
        };
    }

    private static byte[] Bytes<T>(T[] values)
        where T : unmanaged => MemoryMarshal.AsBytes(values.AsSpan()).ToArray();
}
