namespace OrleansMl.Core.Validation;

/// <summary>A column that went with the others and does so no longer.</summary>
/// <param name="Column">The column.</param>
/// <param name="Before">How it went with them.</param>
/// <param name="Now">How it does in the new rows.</param>
/// <param name="Moved">1 or -1 where the values fit the rows above or below theirs; else 0.</param>
internal sealed record LostRelation(
    ColumnAspects Column,
    Agreement Before,
    Agreement Now,
    int Moved
)
{
    private const double LeastLoss = 0.1;

    // Relations grow weaker and stronger with the seasons; a fault takes much away.
    private const double MostKept = 0.75;

    private const double StrongCorrelation = 0.5;
    private const double NegligibleFraction = 0.25;

    /// <summary>Whether a strong correlation has all but vanished, as it does when a column is shuffled.</summary>
    public bool IsComplete =>
        Before.Correlation >= StrongCorrelation
        && Math.Abs(Now.Correlation) <= NegligibleFraction * Before.Correlation;

    public double Loss => Before.Correlation - Now.Correlation;

    /// <summary>Null unless much is lost, and more than chance takes.</summary>
    /// <param name="column">The column.</param>
    /// <param name="said">What the others say of it.</param>
    /// <param name="rowsBefore">How many of the rows, the first, are those before.</param>
    /// <param name="alarm">How often rows like those before may be reported.</param>
    public static LostRelation? Find(
        ColumnAspects column,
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
            || Math.Min(before.Correlation, lost.Loss) < LeastLoss
            || now.Correlation > MostKept * before.Correlation
        )
            return null;
        foreach (var moved in new[] { 1, -1 })
        {
            if (
                now.Products(moved).Average()
                    > Math.Max(now.Correlation + LeastLoss, before.Correlation / 2)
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

    /// <summary>By how much each row's own value fits it better than its neighbour's.</summary>
    private static double[] Lead(Agreement rows, int below) =>
        [.. rows.Products(0).Zip(rows.Products(below), (own, other) => own - other)];
}
