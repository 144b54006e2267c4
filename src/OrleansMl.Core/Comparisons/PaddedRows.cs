using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Comparisons;

/// <summary>Joins the tensors of single rows into a batch, as training does.</summary>
internal static class PaddedRows
{
    /// <summary>Returns the batch. With a pad value, each dimension is padded to its longest row; without one, the shapes must be equal.</summary>
    public static InferenceTensor Stack(IReadOnlyList<InferenceTensor> rows, double? padValue)
    {
        var first = rows[0];
        long[] shape =
        [
            rows.Count,
            .. Enumerable
                .Range(1, first.Shape.Count - 1)
                .Select(axis => rows.Max(row => row.Shape[axis])),
        ];
        if (padValue is not { } value)
            return first with
            {
                Shape = shape,
                Data = rows.SelectMany(row => row.Data.ToArray()).ToArray(),
            };

        var size = TensorDatatypes.SizeOf(first.Datatype)!.Value;
        var data = new byte[shape.Aggregate((long)size, (product, length) => product * length)];
        for (var start = 0; start < data.Length; start += size)
            TensorValues.Write(first.Datatype, data.AsSpan(start, size), value, (long)value);

        foreach (var (i, row) in rows.Index())
            Copy(
                row.Data.Span,
                data.AsSpan(i * (data.Length / rows.Count), data.Length / rows.Count),
                row.Shape,
                axis: 1
            );

        return first with
        {
            Shape = shape,
            Data = data,
        };

        void Copy(ReadOnlySpan<byte> source, Span<byte> target, IReadOnlyList<long> own, int axis)
        {
            if (axis >= shape.Length - 1)
            {
                source.CopyTo(target);
                return;
            }

            for (var i = 0; i < own[axis]; i++)
            {
                var from = source.Length / (int)own[axis];
                var to = target.Length / (int)shape[axis];
                Copy(source.Slice(i * from, from), target.Slice(i * to, to), own, axis + 1);
            }
        }
    }
}
