using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>A column encoded as regression features (aspects): ranks, which are robust to heavy tails, or an indicator per frequent category.</summary>
/// <param name="Column">The column index.</param>
/// <param name="Values">Each feature's reference rows followed by its new rows, centered on the reference mean.</param>
/// <param name="Told">The number of leading features that encode the value itself.</param>
/// <param name="Gaps">The features that indicate a possibly lost value, with their descriptions.</param>
internal sealed record ColumnFeatures(
    int Column,
    IReadOnlyList<double[]> Values,
    int Told,
    IReadOnlyList<(int Aspect, string What)> Gaps
)
{
    private const int MaxCategories = 12;
    private const int FewValues = 5;

    // Keeps standardization from inflating rare indicators.
    private const double MinSpread = 0.2;

    public static ColumnFeatures Of(
        int place,
        CheckedColumn column,
        RowSample rows,
        RowSample before
    )
    {
        double[] values = [.. before[place], .. rows[place]];
        List<double[]> aspects = [];
        List<(int, string)> gaps = [];
        int valueFeatureCount;
        if (column.IsCategory)
        {
            var frequent = column
                .Statistics.Values.Take(MaxCategories)
                .Count(value => value.Count > 2);
            foreach (var category in Enumerable.Range(0, frequent))
                Add(values.Select(value => value == category ? 1.0 : 0));
            valueFeatureCount = aspects.Count;
        }
        else
        {
            var sorted = before.Sorted(place);
            var ranks = Array.ConvertAll(values, value =>
                double.IsNaN(value)
                    ? 0.5
                    : (
                        OrderStatistics.CountAtMost(sorted, value)
                        + OrderStatistics.CountAtMost(sorted, Math.BitDecrement(value))
                    ) / (2.0 * Math.Max(1, sorted.Length))
            );
            Add(ranks);
            valueFeatureCount = aspects.Count;
            Add(ranks.Select(rank => Math.Abs(rank - 0.5)));
            // In a low-cardinality column, 0 is an ordinary value.
            if (
                sorted.Distinct().Skip(FewValues).Any()
                && Add(values.Select(value => value == 0 ? 1.0 : 0))
            )
                gaps.Add((aspects.Count - 1, "is 0"));
        }
        var isAllowed = rows[place].Count(double.IsNaN) <= column.Expected.Missing * rows.Rows;
        if (Add(values.Select(value => double.IsNaN(value) ? 1.0 : 0)) && !isAllowed)
            gaps.Add((aspects.Count - 1, "is missing"));
        return new(place, aspects, valueFeatureCount, gaps);

        // Returns false if the feature is constant in the reference rows.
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
            TensorPrimitives.Divide(aspect, Math.Max(spread, MinSpread), aspect);
            aspects.Add(aspect);
            return true;
        }
    }
}
