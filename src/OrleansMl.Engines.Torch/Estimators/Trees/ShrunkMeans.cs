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

    /// <summary>Returns a category's estimate from all rows.</summary>
    public float Of(int value) => Shrink(_byValue[value].Weight, _byValue[value].Sum);

    /// <summary>Returns a category's estimate from the rows of the other folds.</summary>
    public float Without(int value, int fold)
    {
        var own = _byFold[(value * folds) + fold];
        return Shrink(_byValue[value].Weight - own.Weight, _byValue[value].Sum - own.Sum);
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
        var present = Array.FindAll(_byValue, value => value.Weight > 0);
        var explained = present.Sum(value => value.Sum * value.Sum / value.Weight);
        var within = (_squares - explained) / Math.Max(1, _rows - present.Length);
        var excess = explained - (_sum * Mean) - ((present.Length - 1) * within);
        var between =
            excess / (_weight - (present.Sum(value => value.Weight * value.Weight) / _weight));
        return between > 0 ? Math.Clamp(within / between, MinPrior, MaxPrior) : MaxPrior;
    }
}
