namespace OrleansMl.Core.Training.Metrics;

/// <summary>Counts of true versus predicted classes, and the derived metrics.</summary>
public sealed class ConfusionMatrix
{
    private readonly long[] _counts;

    /// <summary>Creates an empty matrix for classes 0 to <paramref name="classes"/> − 1.</summary>
    public ConfusionMatrix(int classes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(classes, 1);
        Classes = classes;
        _counts = new long[checked(classes * classes)];
    }

    public int Classes { get; }

    public long Total { get; private set; }

    /// <summary>Rows of a true class that were predicted as a class.</summary>
    public long this[int trueClass, int predictedClass] =>
        _counts[(trueClass * Classes) + predictedClass];

    /// <summary>Restores a matrix from <see cref="ToRows"/>.</summary>
    internal static ConfusionMatrix FromRows(IReadOnlyList<IReadOnlyList<long>> rows)
    {
        var matrix = new ConfusionMatrix(rows.Count);
        foreach (var (cell, count) in rows.SelectMany(row => row).Index())
            matrix._counts[cell] = count;
        matrix.Total = matrix._counts.Sum();
        return matrix;
    }

    public void Add(int trueClass, int predictedClass)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(trueClass);
        ArgumentOutOfRangeException.ThrowIfNegative(predictedClass);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(trueClass, Classes);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(predictedClass, Classes);
        _counts[(trueClass * Classes) + predictedClass]++;
        Total++;
    }

    /// <summary>Returns the fraction of correct predictions; 0 if there are no rows.</summary>
    public double Accuracy()
    {
        long right = 0;
        for (var c = 0; c < Classes; c++)
            right += this[c, c];
        return Ratio(right, Total);
    }

    /// <summary>Returns a class's precision; 0 if it was never predicted.</summary>
    public double Precision(int predictedClass) =>
        Ratio(this[predictedClass, predictedClass], Predicted(predictedClass));

    /// <summary>Returns a class's recall; 0 if it has no rows.</summary>
    public double Recall(int trueClass) => Ratio(this[trueClass, trueClass], Actual(trueClass));

    /// <summary>Returns a class's F1 score; 0 if precision and recall are both 0.</summary>
    public double F1(int c) => Ratio(2 * this[c, c], Predicted(c) + Actual(c));

    /// <summary>Mean precision over the classes that occur, as true or as predicted ones.</summary>
    public double MacroPrecision() => Macro(Precision);

    /// <summary>Mean recall over the classes that occur, as true or as predicted ones.</summary>
    public double MacroRecall() => Macro(Recall);

    /// <summary>Mean F1 over the classes that occur, as true or as predicted ones.</summary>
    public double MacroF1() => Macro(F1);

    /// <summary>Returns the mean absolute distance between predicted and true ordinal classes.</summary>
    public double ClassesOff()
    {
        long sum = 0;
        for (var t = 0; t < Classes; t++)
        for (var p = 0; p < Classes; p++)
            sum += this[t, p] * Math.Abs(t - p);
        return Ratio(sum, Total);
    }

    /// <summary>Returns one row of predicted counts per true class.</summary>
    public IReadOnlyList<IReadOnlyList<long>> ToRows() =>
        [.. _counts.Chunk(Classes).Select(row => (IReadOnlyList<long>)row)];

    /// <summary>The matrix over the same rows of a model that always predicts one class.</summary>
    public ConfusionMatrix ForConstantPrediction(int predictedClass)
    {
        var always = new ConfusionMatrix(Classes) { Total = Total };
        for (var c = 0; c < Classes; c++)
            always._counts[(c * Classes) + predictedClass] = Actual(c);
        return always;
    }

    /// <summary>Returns a true class's support.</summary>
    public long Actual(int c)
    {
        long sum = 0;
        for (var p = 0; p < Classes; p++)
            sum += this[c, p];
        return sum;
    }

    /// <summary>Rows that were predicted as a class.</summary>
    public long Predicted(int c)
    {
        long sum = 0;
        for (var t = 0; t < Classes; t++)
            sum += this[t, c];
        return sum;
    }

    private double Macro(Func<int, double> metric)
    {
        var sum = 0.0;
        var classes = 0;
        for (var c = 0; c < Classes; c++)
        {
            if (Actual(c) + Predicted(c) == 0)
                continue;
            sum += metric(c);
            classes++;
        }
        return classes == 0 ? 0 : sum / classes;
    }

    private static double Ratio(long part, long whole) => whole == 0 ? 0 : (double)part / whole;
}
