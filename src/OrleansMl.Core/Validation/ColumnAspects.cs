using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>A column as numbers that a regression can use: ranks, so that heavy tails decide nothing, or a mark for each frequent category.</summary>
/// <param name="Column">Its place.</param>
/// <param name="Values">Of each aspect the rows before, then the new ones; around 0 in the rows before.</param>
/// <param name="Told">How many of them, the first, say what the value is.</param>
/// <param name="Gaps">Those that mark where a value may be lost, each with its words.</param>
internal sealed record ColumnAspects(
    int Column,
    IReadOnlyList<double[]> Values,
    int Told,
    IReadOnlyList<(int Aspect, string What)> Gaps
)
{
    private const int MostCategories = 12;
    private const int FewValues = 5;

    // A rare mark is not blown up to the weight of a frequent one.
    private const double LeastSpread = 0.2;

    public static ColumnAspects Of(
        int place,
        CheckedColumn column,
        RowSample rows,
        RowSample before
    )
    {
        double[] values = [.. before[place], .. rows[place]];
        List<double[]> aspects = [];
        List<(int, string)> gaps = [];
        int told;
        if (column.IsCategory)
        {
            var frequent = column
                .Statistics.Values.Take(MostCategories)
                .Count(value => value.Count > 2);
            foreach (var category in Enumerable.Range(0, frequent))
                Add(values.Select(value => value == category ? 1.0 : 0));
            told = aspects.Count;
        }
        else
        {
            var sorted = before.Sorted(place);
            var ranks = Array.ConvertAll(
                values,
                value =>
                    double.IsNaN(value)
                        ? 0.5
                        : (
                            OrderStatistics.CountAtMost(sorted, value)
                            + OrderStatistics.CountAtMost(sorted, Math.BitDecrement(value))
                        ) / (2.0 * Math.Max(1, sorted.Length))
            );
            Add(ranks);
            told = aspects.Count;
            Add(ranks.Select(rank => Math.Abs(rank - 0.5)));
            // Among a few values, 0 is one like the others.
            if (
                sorted.Distinct().Skip(FewValues).Any()
                && Add(values.Select(value => value == 0 ? 1.0 : 0))
            )
                gaps.Add((aspects.Count - 1, "is 0"));
        }
        var isAllowed = rows[place].Count(double.IsNaN) <= column.Expected.Missing * rows.Rows;
        if (Add(values.Select(value => double.IsNaN(value) ? 1.0 : 0)) && !isAllowed)
            gaps.Add((aspects.Count - 1, "is missing"));
        return new(place, aspects, told, gaps);

        // False for one that never varied.
        bool Add(IEnumerable<double> numbers)
        {
            double[] aspect = [.. numbers];
            var earlier = aspect.AsSpan(0, before.Rows);
            TensorPrimitives.Subtract(
                aspect,
                TensorPrimitives.Sum<double>(earlier) / before.Rows,
                aspect
            );
            var spread = Math.Sqrt(TensorPrimitives.SumOfSquares<double>(earlier) / before.Rows);
            if (spread < 1e-9)
                return false;
            TensorPrimitives.Divide(aspect, Math.Max(spread, LeastSpread), aspect);
            aspects.Add(aspect);
            return true;
        }
    }
}
