using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>A column that lost its correlation with the other columns.</summary>
/// <param name="Before">The correlation in the reference rows.</param>
/// <param name="Now">The correlation in the new rows.</param>
/// <param name="Moved">1 or -1 where the values fit the rows above or below theirs; else 0.</param>
internal sealed record LostRelation(
    ColumnFeatures Column,
    Agreement Before,
    Agreement Now,
    int Moved
)
{
    private const double MinLoss = 0.1;

    // Correlations vary seasonally; a data fault causes a large drop.
    private const double MaxKept = 0.75;

    private const double StrongCorrelation = 0.5;
    private const double NegligibleFraction = 0.25;

    /// <summary>Whether a strong correlation has all but vanished, as it does when a column is shuffled.</summary>
    public bool IsComplete =>
        Before.Correlation >= StrongCorrelation
        && Math.Abs(Now.Correlation) <= NegligibleFraction * Before.Correlation;

    public double Loss => Before.Correlation - Now.Correlation;

    /// <summary>Returns null unless the drop is both large and statistically significant.</summary>
    /// <param name="said">The column's prediction from the other columns.</param>
    /// <param name="rowsBefore">The number of leading rows that are reference rows.</param>
    /// <param name="alarm">The false-alarm rate.</param>
    public static LostRelation? Find(
        ColumnFeatures column,
        double[][] said,
        int rowsBefore,
        double alarm
    )
    {
        var before = new Agreement(column.Values.Take(column.Told), said, ..rowsBefore);
        var now = new Agreement(column.Values.Take(column.Told), said, rowsBefore..);
        var lost = new LostRelation(column, before, now, 0);
        if (
            !before.IsKnown
            || !now.IsKnown
            || Math.Min(before.Correlation, lost.Loss) < MinLoss
            || now.Correlation > MaxKept * before.Correlation
        )
            return null;
        foreach (var moved in new[] { 1, -1 })
        {
            if (
                now.Products(moved).Average()
                    > Math.Max(now.Correlation + MinLoss, before.Correlation / 2)
                && TwoSampleTests.OfLess(Lead(now, moved), Lead(before, moved)) < alarm
            )
                return lost with { Moved = moved };
        }
        var both = new Agreement(column.Values.Take(column.Told), said, ..);
        var influences = both.Influences(both.Correlation);
        return TwoSampleTests.OfLess(influences[rowsBefore..], influences[..rowsBefore]) < alarm
            ? lost
            : null;
    }

    /// <summary>Returns how much better each row's prediction matches its own value than its neighbor's.</summary>
    private static double[] Lead(Agreement rows, int below) =>
        [.. rows.Products(0).Zip(rows.Products(below), (own, other) => own - other)];
}
