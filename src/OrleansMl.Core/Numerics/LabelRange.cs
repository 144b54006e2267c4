namespace OrleansMl.Core.Numerics;

/// <summary>The range of the earlier labels of a regression, which shows whether a new one can be meant.</summary>
public readonly record struct LabelRange(double Minimum, double Maximum)
{
    // A label this many ranges outside those of all earlier rows is no season or trend.
    private const double MaxRanges = 10;

    // A placeholder for an unknown outcome stands out sooner.
    private const double MaxRangesOfPlaceholder = 0.5;

    /// <summary>Returns whether a label is a placeholder, or too far outside to be a real outcome.</summary>
    public bool IsImplausible(double label) =>
        IsFar(label)
        || ((label is 0 || Sentinels.Include(label)) && Excludes(label, MaxRangesOfPlaceholder));

    /// <summary>Returns whether a label is too far outside to be a real outcome, whatever its digits.</summary>
    public bool IsFar(double label) => Excludes(label, MaxRanges);

    /// <summary>Returns whether a label cannot belong to the same table. The longer the tail of its labels, the farther out a real one can lie.</summary>
    /// <param name="usualDistance">The typical distance of a label from the median.</param>
    public bool IsAbsurd(double label, double median, double usualDistance)
    {
        var tail = Math.Max(Maximum - median, median - Minimum) / usualDistance;

        // 0 and 999 are placeholders only among outcomes: a table also has closed days and prices.
        var isPlaceholder = Minimum >= 0 && Sentinels.IsNegativeCode(label, median);
        return Excludes(label, isPlaceholder ? MaxRangesOfPlaceholder : Math.Max(MaxRanges, tail));
    }

    /// <summary>Returns whether a label lies outside by more than some multiples of the range.</summary>
    public bool Excludes(double label, double ranges = 0)
    {
        var margin = ranges * (Maximum - Minimum);
        return label < Minimum - margin || label > Maximum + margin;
    }
}
