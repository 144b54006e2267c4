namespace OrleansMl.Core.Validation;

/// <summary>
/// Zeros or empty cells in rows whose other columns promise a value. A column that has many of them by nature hides some more in its
/// counts, but not in where they are.
/// </summary>
/// <param name="Column">The column.</param>
/// <param name="What">What it does there, in words.</param>
/// <param name="Now">Of each new row how unlikely its gap is, 0 to 1; 0 without one.</param>
/// <param name="Share">The share of the new rows with a gap.</param>
/// <param name="ShareBefore">The same before.</param>
/// <param name="ByChance">How often rows like those before would show this.</param>
internal sealed record UnexpectedMissingValues(
    ColumnAspects Column,
    string What,
    double[] Now,
    double Share,
    double ShareBefore,
    double ByChance
)
{
    private const double LeastGrowth = 0.02;
    private const double LeastRatio = 1.5;

    /// <summary>Those of a column that have grown enough to matter.</summary>
    /// <param name="column">The column.</param>
    /// <param name="said">What the others say of it.</param>
    /// <param name="rowsBefore">How many of the rows, the first, are those before.</param>
    public static IEnumerable<UnexpectedMissingValues> Find(
        ColumnAspects column,
        double[][] said,
        int rowsBefore
    )
    {
        foreach (var (aspect, what) in column.Gaps)
        {
            var marks = column.Values[aspect];
            var step = marks.Max() - marks.Min();
            double[] odd =
            [
                .. marks.Zip(
                    said[aspect],
                    (mark, told) =>
                        mark > 0 ? Math.Pow(Math.Clamp((mark - told) / step, 0, 1), 2) : 0
                ),
            ];
            var (now, before) = (odd[rowsBefore..], odd[..rowsBefore]);
            var (share, shareBefore) = (ShareOf(marks[rowsBefore..]), ShareOf(marks[..rowsBefore]));
            if (
                share > shareBefore
                && now.Average()
                    > Math.Max(before.Average() + LeastGrowth, before.Average() * LeastRatio)
            )
                yield return new(
                    column,
                    what,
                    now,
                    share,
                    shareBefore,
                    TwoSampleTests.OfLess(before, now)
                );
        }
    }

    private static double ShareOf(double[] marks) => marks.Average(mark => mark > 0 ? 1.0 : 0);
}
