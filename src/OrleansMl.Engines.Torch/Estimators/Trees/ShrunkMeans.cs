namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>
/// The mean target of each category, less the overall mean, and shrunk toward 0 as in a random-effects model. An analysis of variance
/// estimates how much the categories really differ, and so the amount of shrinkage.
/// </summary>
/// <param name="values">The number of categories.</param>
/// <param name="folds">The number of folds.</param>
internal sealed class ShrunkMeans(int values, int folds)
{
    /// <summary>The bounds of the prior's weight, in rows.</summary>
    private const double MinPrior = 0.01;
    private const double MaxPrior = 10_000;

    /// <summary>A sample gives the categories' sizes if nearly all have this many rows in it.</summary>
    private const int MinSampledRows = 5;
    private const double MaxSparseFraction = 0.05;

    private readonly (double Weight, double Sum)[] _byValue = new (double, double)[values];
    private readonly (double Weight, double Sum)[] _byFold = new (double, double)[values * folds];
    private long _rows;
    private double _weight;
    private double _sum;
    private double _squares;
    private double? _prior;

    private double Mean => _weight > 0 ? _sum / _weight : 0;

    /// <summary>Adds a row. All rows must be added before a mean is read.</summary>
    public void Add(int value, int fold, double target, double weight)
    {
        Add(ref _byValue[value], target, weight);
        Assign(value, fold, target, weight);
        _rows++;
        _weight += weight;
        _sum += weight * target;
        _squares += weight * target * target;
    }

    /// <summary>Puts a row that the sums already hold into a fold.</summary>
    public void Assign(int value, int fold, double target, double weight) =>
        Add(ref _byFold[(value * folds) + fold], target, weight);

    /// <summary>Returns the sums without their folds.</summary>
    public double[] ToArray() =>
        [_rows, _squares, .. _byValue.SelectMany(cell => new[] { cell.Weight, cell.Sum })];

    /// <summary>Reads what <see cref="ToArray"/> returned. Categories may have been appended since.</summary>
    public static ShrunkMeans Read(ReadOnlySpan<double> sums, int values, int folds)
    {
        var means = new ShrunkMeans(values, folds) { _rows = (long)sums[0], _squares = sums[1] };
        var cells = sums[2..];
        for (var value = 0; value < cells.Length / 2; value++)
        {
            means._byValue[value] = (cells[2 * value], cells[(2 * value) + 1]);
            means._weight += cells[2 * value];
            means._sum += cells[(2 * value) + 1];
        }
        return means;
    }

    /// <summary>
    /// Takes these rows as a sample, and returns sums for all rows that give known estimates. Returns null if too many categories are rare,
    /// because a wrong size would leave a part of a row's own target in <see cref="Without"/>.
    /// </summary>
    /// <param name="factor">The number of all rows for each sampled one.</param>
    /// <param name="estimateOf">Returns a category's estimate from all rows; 0 if it has no row.</param>
    public ShrunkMeans? Extrapolate(double factor, Func<int, double> estimateOf)
    {
        var rowWeight = _weight / Math.Max(1, _rows);
        int[] known =
        [
            .. Enumerable
                .Range(0, values)
                .Where(value => _byValue[value].Weight > 0 || estimateOf(value) != 0),
        ];
        var sparse = known.Count(value => _byValue[value].Weight < MinSampledRows * rowWeight);
        if (_weight <= 0 || sparse > MaxSparseFraction * known.Length)
            return null;

        var prior = EstimatePrior();
        var all = new ShrunkMeans(values, folds) { _rows = (long)(factor * _rows) };
        foreach (var value in known)
        {
            var weight = factor * Math.Max(_byValue[value].Weight, rowWeight);
            var sum = (weight * Mean) + (estimateOf(value) * (weight + prior));
            all._byValue[value] = (weight, sum);
            all._weight += weight;
            all._sum += sum;
            all._squares += sum * sum / weight;
        }
        all._squares += Decompose().Within * (all._rows - known.Length);
        return all;
    }

    /// <summary>Returns a category's estimate from all rows.</summary>
    public float Of(int value) => Shrink(_byValue[value].Weight, _byValue[value].Sum);

    /// <summary>Returns a category's estimate from the rows of the other folds.</summary>
    public float Without(int value, int fold)
    {
        var own = _byFold[(value * folds) + fold];
        // An extrapolated size can be too small.
        return own.Weight >= _byValue[value].Weight
            ? 0
            : Shrink(_byValue[value].Weight - own.Weight, _byValue[value].Sum - own.Sum);
    }

    private static void Add(ref (double Weight, double Sum) cell, double target, double weight)
    {
        cell.Weight += weight;
        cell.Sum += weight * target;
    }

    private float Shrink(double weight, double sum)
    {
        _prior ??= EstimatePrior();
        return (float)((sum - (weight * Mean)) / (weight + _prior.Value));
    }

    /// <summary>Returns the variance within the categories, divided by that between them.</summary>
    private double EstimatePrior()
    {
        var (present, explained, within) = Decompose();
        var excess = explained - (_sum * Mean) - ((present.Length - 1) * within);
        var between =
            excess / (_weight - (present.Sum(value => value.Weight * value.Weight) / _weight));
        return between > 0 ? Math.Clamp(within / between, MinPrior, MaxPrior) : MaxPrior;
    }

    /// <summary>Returns the categories that have rows, the squares that their means explain, and the variance within them.</summary>
    private ((double Weight, double Sum)[] Present, double Explained, double Within) Decompose()
    {
        var present = Array.FindAll(_byValue, value => value.Weight > 0);
        var explained = present.Sum(value => value.Sum * value.Sum / value.Weight);
        return (present, explained, (_squares - explained) / Math.Max(1, _rows - present.Length));
    }
}
