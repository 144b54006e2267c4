using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>How two answers to one request compare. A row agrees when every label is the same and every row of scores without a label has its highest at the same place.</summary>
/// <param name="Mismatched">Whether names, types or shapes differ. If so, the other fields are 0.</param>
/// <param name="Rows">The number of rows with a predicted class.</param>
/// <param name="AgreeingRows">The number of rows whose predicted classes agree.</param>
/// <param name="Numbers">Numbers compared.</param>
/// <param name="Distance">The sum of their absolute differences.</param>
/// <param name="LargestDistance">The largest absolute difference.</param>
public readonly record struct OutputComparison(
    bool Mismatched,
    long Rows,
    long AgreeingRows,
    long Numbers,
    double Distance,
    double LargestDistance
)
{
    /// <summary>Compares outputs by name.</summary>
    public static OutputComparison Compare(
        IReadOnlyList<InferenceTensor> live,
        IReadOnlyList<InferenceTensor> shadow
    )
    {
        ArgumentNullException.ThrowIfNull(live);
        ArgumentNullException.ThrowIfNull(shadow);
        // With a decision threshold, the label is not the class with the highest score.
        var hasLabel = ModelOutputs.HasLabeledClasses(live);
        bool[]? agrees = null;
        long numbers = 0;
        double distance = 0;
        double largest = 0;
        foreach (var a in live)
        {
            var b = shadow.FirstOrDefault(tensor => tensor.Name == a.Name);
            if (b is null || b.Datatype != a.Datatype || !b.Shape.SequenceEqual(a.Shape))
                return new(true, 0, 0, 0, 0, 0);
            var rows = a.Shape.Count > 0 ? (int)a.Shape[0] : 1;
            if (a.Datatype is "FP32" or "FP64")
            {
                var left = TensorValues.Numbers(a);
                var right = TensorValues.Numbers(b);
                numbers += left.Length;
                for (var i = 0; i < left.Length; i++)
                {
                    var apart = Math.Abs(left[i] - right[i]);
                    // Two NaNs or equal infinities do not differ; a single NaN is the maximum distance.
                    if (double.IsNaN(apart))
                        apart = left[i].Equals(right[i]) ? 0 : double.MaxValue;
                    distance += apart;
                    largest = Math.Max(largest, apart);
                }
                var columns = rows == 0 ? 0 : left.Length / rows;
                if (a.Shape.Count == 2 && columns > 1 && !hasLabel)
                    CompareRows(rows, row =>
                        TensorPrimitives.IndexOfMax<double>(left.AsSpan(row * columns, columns))
                        == TensorPrimitives.IndexOfMax<double>(right.AsSpan(row * columns, columns))
                    );
            }
            else if (a.Datatype == TensorDatatypes.Bytes)
            {
                var left = Texts(a.Data.Span, rows);
                var right = Texts(b.Data.Span, rows);
                CompareRows(rows, row => left[row].Span.SequenceEqual(right[row].Span));
            }
            else if (rows > 0)
            {
                var width = a.Data.Length / rows;
                CompareRows(rows, row =>
                    a.Data.Span.Slice(row * width, width)
                        .SequenceEqual(b.Data.Span.Slice(row * width, width))
                );
            }
        }
        return new(
            false,
            agrees?.Length ?? 0,
            agrees?.Count(agreed => agreed) ?? 0,
            numbers,
            distance,
            largest
        );

        void CompareRows(int rows, Func<int, bool> same)
        {
            agrees ??= [.. Enumerable.Repeat(true, rows)];
            for (var row = 0; row < Math.Min(rows, agrees.Length); row++)
                agrees[row] &= same(row);
        }

        ReadOnlyMemory<byte>[] Texts(ReadOnlySpan<byte> data, int rows)
        {
            var texts = new ReadOnlyMemory<byte>[rows];
            var offset = 0;
            for (var row = 0; row < rows && offset + 4 <= data.Length; row++)
            {
                var length = (int)MemoryMarshal.Read<uint>(data[offset..]);
                texts[row] = data.Slice(offset + 4, length).ToArray();
                offset += 4 + length;
            }
            return texts;
        }
    }

    /// <summary>Adds this comparison and both latencies to the statistics.</summary>
    public ShadowStatistics AddTo(ShadowStatistics statistics, double seconds, double shadowSeconds)
    {
        ArgumentNullException.ThrowIfNull(statistics);
        return statistics with
        {
            Compared = statistics.Compared + 1,
            Mismatched = statistics.Mismatched + (Mismatched ? 1 : 0),
            Rows = statistics.Rows + Rows,
            AgreeingRows = statistics.AgreeingRows + AgreeingRows,
            Numbers = statistics.Numbers + Numbers,
            Distance = statistics.Distance + Distance,
            LargestDistance = Math.Max(statistics.LargestDistance, LargestDistance),
            Seconds = statistics.Seconds + seconds,
            ShadowSeconds = statistics.ShadowSeconds + shadowSeconds,
        };
    }
}
