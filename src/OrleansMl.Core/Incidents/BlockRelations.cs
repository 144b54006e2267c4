using System.Numerics;
using System.Numerics.Tensors;

namespace OrleansMl.Core.Incidents;

/// <summary>
/// The rank correlations that hold within every block of the history. They reveal faults that keep a column's own distribution: a shifted
/// hour, an inverted flag, or values in the wrong rows. Immutable.
/// </summary>
/// <remarks>
/// Numbers are replaced by their ranks in the history, categories by indicators, and cyclic columns by a sine and a cosine. A pair of these
/// features is stable if its mean correlation over the history's blocks is large compared with its spread. A column's agreement is the slope of
/// a weighted least-squares fit, through the origin, of a block's stable correlations on their means, with inverse-variance weights. For a
/// cyclic column, the same fit over complex numbers gives a rotation, whose angle is the shift.
/// </remarks>
internal sealed class BlockRelations
{
    // The cost is quadratic in the features.
    private const int MaxFeatures = 96;
    private const int MaxBlocks = 128;
    private const int MaxIndicators = 4;

    // A stable correlation is at least this strong, and this many standard deviations from zero.
    private const double MinCorrelation = 0.12;
    private const double MinStability = 2;

    private readonly IReadOnlyList<ColumnHistory> _columns;
    private readonly List<(int Column, Func<double, double> Encode)> _features = [];
    private readonly double[][] _means;
    private readonly double[][] _weights;
    private readonly double[] _minAgreement;
    private readonly double[] _maxAngle;

    public BlockRelations(IReadOnlyList<ColumnHistory> columns, IReadOnlyList<Range> blocks)
    {
        _columns = columns;
        foreach (
            var (index, column) in columns.Index().Where(each => each.Item.Distinct.Length > 1)
        )
        {
            if (_features.Count < MaxFeatures)
                _features.AddRange(EncodingsOf(column).Select(encode => (index, encode)));
        }

        var step = (blocks.Count + MaxBlocks - 1) / MaxBlocks;
        var history = Encode([.. columns.Select(column => column.Values)]);
        var all = blocks
            .Where((_, index) => index % step == 0)
            .Select(block => CorrelateFeatures(history.ConvertAll(feature => feature[block])))
            .ToList();
        var rows = blocks[0].End.Value - blocks[0].Start.Value;
        _means = [.. _features.Select(_ => new double[_features.Count])];
        _weights = [.. _features.Select(_ => new double[_features.Count])];
        for (var i = 0; i < _features.Count; i++)
        for (var j = 0; j < _features.Count; j++)
        {
            double[] known = [.. all.Select(block => block[i][j]).Where(double.IsFinite)];
            if (known.Length <= all.Count / 2 || _features[i].Column == _features[j].Column)
                continue;

            var mean = known.Average();
            var variance = Math.Pow(TensorPrimitives.StdDev<double>(known), 2) + (1.0 / rows);
            _means[i][j] = mean;
            if (Math.Abs(mean) > Math.Max(MinCorrelation, MinStability * Math.Sqrt(variance)))
                _weights[i][j] = mean / variance;
        }

        _minAgreement =
        [
            .. columns.Select(
                (_, index) =>
                    all.Select(block => Agree(block, index, []).Agreement)
                        .Where(double.IsFinite)
                        .DefaultIfEmpty()
                        .Min()
            ),
        ];
        _maxAngle =
        [
            .. columns.Select(
                (_, index) => all.Max(block => Math.Abs(Rotate(block, index, []).Turn.Phase))
            ),
        ];
    }

    /// <summary>Returns the correlations of a block's features; NaN where one is constant.</summary>
    public double[][] Correlate(double[][] block) => CorrelateFeatures(Encode(block));

    /// <summary>Measures how much of a column's usual correlations a block has: about 1 if it is sound, 0 if shuffled, and -1 if inverted.</summary>
    /// <param name="broken">The columns that are not to be relied on.</param>
    /// <returns>The agreement, or NaN, and how many standard errors it is below 1.</returns>
    public (double Agreement, double Evidence) Agree(
        double[][] correlations,
        int column,
        HashSet<int> broken
    )
    {
        var found = 0.0;
        var usual = 0.0;
        foreach (var i in FeaturesOf(column))
        foreach (var j in Partners(correlations[i], broken))
        {
            found += _weights[i][j] * correlations[i][j];
            usual += _weights[i][j] * _means[i][j];
        }
        var agreement = found / usual;
        return (agreement, (1 - agreement) * Math.Sqrt(usual));
    }

    /// <summary>Returns the lowest agreement of a column in any block of the history.</summary>
    public double MinAgreement(int column) => _minAgreement[column];

    /// <summary>Returns the steps by which a cyclic column is ahead, if that is clearly more than in any block of the history; otherwise 0.</summary>
    public int FindShift(double[][] correlations, int column, HashSet<int> broken, int rows)
    {
        const double MinEvidence = 5;
        var (turn, strength) = Rotate(correlations, column, broken);
        var isClear =
            turn.Magnitude > 0.5 && turn.Magnitude * Math.Sqrt(strength * rows) > MinEvidence;
        return isClear && Math.Abs(turn.Phase) > Math.Max(1.25 * _maxAngle[column], Math.PI / 5)
            ? (int)Math.Round(turn.Phase / Math.Tau * _columns[column].Cycle)
            : 0;
    }

    /// <summary>Returns whether a block clearly has a cyclic column's usual correlations, at an angle that is nearer to none than to a shift.</summary>
    public bool RefutesShift(
        double[][] correlations,
        int column,
        HashSet<int> broken,
        int rows,
        int shift
    )
    {
        const double MinStandardErrors = 2.5;
        var (turn, strength) = Rotate(correlations, column, broken);
        return turn.Real * Math.Sqrt(strength * rows) > MinStandardErrors
            && Math.Abs(turn.Phase) < Math.PI * Math.Abs(shift) / _columns[column].Cycle;
    }

    /// <param name="features">They are standardized in place.</param>
    private static double[][] CorrelateFeatures(List<double[]> features)
    {
        foreach (var values in features)
        {
            TensorPrimitives.Subtract(values, values.Average(), values);
            var norm = TensorPrimitives.Norm<double>(values);
            TensorPrimitives.Divide(values, norm > 1e-9 ? norm : double.NaN, values);
        }

        return
        [
            .. features.Select(one =>
                features.Select(other => TensorPrimitives.Dot<double>(one, other)).ToArray()
            ),
        ];
    }

    private List<double[]> Encode(double[][] columns) =>
        _features.ConvertAll(feature =>
            Array.ConvertAll(columns[feature.Column], value => feature.Encode(value))
        );

    private static IEnumerable<Func<double, double>> EncodingsOf(ColumnHistory column)
    {
        if (column.Column.IsCategory)
            return Enumerable
                .Range(0, Math.Min(MaxIndicators, column.Distinct.Length - 1))
                .Select(code => (Func<double, double>)(value => value == code ? 1 : 0));
        if (column.Cycle == 0)
            return [value => double.IsFinite(value) ? column.RankOf(value) : 0.5];
        return
        [
            value => double.IsFinite(value) ? Math.Cos(Math.Tau * value / column.Cycle) : 0,
            value => double.IsFinite(value) ? Math.Sin(Math.Tau * value / column.Cycle) : 0,
        ];
    }

    /// <summary>Fits the complex factor between a cyclic column's usual correlations and a block's. A shift turns all of them by one angle.</summary>
    private (Complex Turn, double Strength) Rotate(
        double[][] correlations,
        int column,
        HashSet<int> broken
    )
    {
        if (
            _columns[column].Cycle == 0
            || FeaturesOf(column).ToArray() is not [var cosine, var sine]
        )
            return default;

        var sum = Complex.Zero;
        var strength = 0.0;
        foreach (var j in Partners(correlations[cosine], broken))
        {
            if (
                (_weights[cosine][j] == 0 && _weights[sine][j] == 0)
                || double.IsNaN(correlations[sine][j])
            )
                continue;
            var usual = new Complex(_means[cosine][j], _means[sine][j]);
            sum +=
                new Complex(correlations[cosine][j], correlations[sine][j])
                * Complex.Conjugate(usual);
            strength += usual.Magnitude * usual.Magnitude;
        }
        return strength > 0 ? (sum / strength, strength) : default;
    }

    private IEnumerable<int> FeaturesOf(int column) =>
        Enumerable.Range(0, _features.Count).Where(feature => _features[feature].Column == column);

    private IEnumerable<int> Partners(double[] correlations, HashSet<int> broken) =>
        Enumerable
            .Range(0, _features.Count)
            .Where(other =>
                double.IsFinite(correlations[other]) && !broken.Contains(_features[other].Column)
            );
}
