using OrleansMl.Core.Training.Metrics.Intervals;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Performance.Slices;

/// <summary>
/// Tests whether a slice's errors are larger than those of the other rows: Fisher's exact test if most errors are equal, as a classifier's are, and otherwise the
/// Mann-Whitney test, which a few outliers cannot sway. Evidence is the negative natural logarithm of a one-sided p-value.
/// </summary>
internal sealed class SliceTest
{
    /// <summary>Slices with a smaller z-score have no chance of being significant after any correction.</summary>
    private const double MinZ = 2;

    private readonly int[] _rows;
    private readonly double _total;
    private readonly double _variance;
    private readonly double[]? _logFactorials;

    /// <param name="errors">The error of every row.</param>
    /// <param name="rows">The rows that take part.</param>
    public SliceTest(double[] errors, int[] rows)
    {
        _rows = rows;

        // If half of the errors are equal, their ranks are too skewed for the normal approximation.
        var (common, ties) = rows.CountBy(row => errors[row]).MaxBy(count => count.Value);
        var isBinary = ties * 2 >= rows.Length;
        var largest = rows.Max(row => errors[row]);
        Scores = isBinary
            ? Array.ConvertAll(errors, error => error > common || error == largest ? 1.0 : 0)
            : Rank(errors, rows);

        _total = rows.Sum(row => Scores[row]);
        _variance = rows.Sum(row => Math.Pow(Scores[row] - Mean, 2)) / rows.Length;
        if (!isBinary)
            return;

        _logFactorials = new double[rows.Length + 1];
        for (var n = 2; n <= rows.Length; n++)
            _logFactorials[n] = _logFactorials[n - 1] + Math.Log(n);
    }

    /// <summary>The value of each row that the test sums: 0 or 1, or the rank of its error.</summary>
    public double[] Scores { get; }

    private double Mean => _total / _rows.Length;

    /// <summary>Returns the standardized excess of a slice's summed scores; 0 if it is not defined.</summary>
    public double Z(int count, double sum)
    {
        var variance = _variance * count * (_rows.Length - count) / (_rows.Length - 1);
        return variance > 0 ? (sum - (count * Mean)) / Math.Sqrt(variance) : 0;
    }

    /// <summary>Returns the evidence that a slice is weak, assuming independent rows.</summary>
    public double Evidence(int count, double sum)
    {
        var z = Z(count, sum);
        if (z < MinZ)
            return 0;

        // The normal density divided by z is an upper bound of the tail, and it does not underflow.
        return _logFactorials is null
            ? (z * z / 2) + Math.Log(z * Math.Sqrt(2 * Math.PI))
            : HypergeometricEvidence(count, (int)sum);
    }

    /// <summary>Returns the evidence for the given rows, allowing for rows of one entity having similar errors.</summary>
    public double Evidence(int[] slice, RowDependence dependence)
    {
        var independent = Evidence(slice.Length, slice.Sum(row => Scores[row]));
        if (independent == 0 || dependence.Groups is null)
            return independent;

        int[] rest = [.. _rows.Except(slice)];
        var inside = slice.Average(row => Scores[row]);
        var outside = rest.Average(row => Scores[row]);
        double[] influence =
        [
            .. slice.Select(row => (Scores[row] - inside) / slice.Length),
            .. rest.Select(row => (outside - Scores[row]) / rest.Length),
        ];

        var entities = Math.Min(CountEntities(slice), CountEntities(rest));
        if (entities < 2)
            return 0;
        var variance = dependence.SumByGroup(influence, [.. slice, .. rest]).Sum(sum => sum * sum);

        // A few entities can agree by chance, so they are taken to vary at least as much as all entities do.
        var sums = dependence.SumByGroup([.. _rows.Select(row => Scores[row] - Mean)], _rows);
        var pooled =
            sums.Sum(sum => sum * sum)
            / _rows.Length
            * ((1.0 / slice.Length) + (1.0 / rest.Length));
        var t = (inside - outside) / Math.Sqrt(Math.Max(variance, pooled));
        return Math.Min(
            independent,
            -Math.Log(SpecialFunctions.TwoSidedStudent(t, entities - 1) / 2)
        );

        int CountEntities(int[] rows) =>
            dependence.SumByGroup(new double[rows.Length], rows).Length;
    }

    private static double[] Rank(double[] errors, int[] rows)
    {
        var sorted = Array.ConvertAll(rows, row => errors[row]);
        var order = rows.ToArray();
        Array.Sort(sorted, order);

        var ranks = new double[errors.Length];
        var start = 0;
        while (start < order.Length)
        {
            var end = start + 1;
            while (end < order.Length && sorted[end] == sorted[start])
                end++;
            foreach (var row in order.AsSpan(start..end))
                ranks[row] = (start + end) / 2.0;
            start = end;
        }
        return ranks;
    }

    private double HypergeometricEvidence(int count, int wrong)
    {
        var all = _rows.Length;
        var allWrong = (int)_total;
        var first =
            LogChoose(allWrong, wrong)
            + LogChoose(all - allWrong, count - wrong)
            - LogChoose(all, count);

        var tail = 1.0;
        var term = 1.0;
        for (var k = wrong; k < Math.Min(count, allWrong) && term > 1e-9 * tail; k++)
        {
            term *=
                (double)(allWrong - k)
                * (count - k)
                / ((k + 1.0) * (all - allWrong - count + k + 1));
            tail += term;
        }
        return -first - Math.Log(tail);
    }

    private double LogChoose(int n, int k) =>
        _logFactorials![n] - _logFactorials[k] - _logFactorials[n - k];
}
