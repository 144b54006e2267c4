using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>
/// Zeros or missing values in rows whose other columns predict a real value. In a naturally sparse column, extra ones show in their placement
/// even if not in the counts.
/// </summary>
/// <param name="What">A description of the symptom, such as "is missing".</param>
/// <param name="Now">How unexpected each new row's missing value is, 0 to 1; 0 if it has a value.</param>
/// <param name="Share">The fraction of new rows with a missing value.</param>
/// <param name="ShareBefore">The corresponding fraction of reference rows.</param>
/// <param name="ByChance">The p-value.</param>
internal sealed record UnexpectedMissingValues(
    ColumnFeatures Column,
    string What,
    double[] Now,
    double Share,
    double ShareBefore,
    double ByChance
)
{
    private const double MinGrowth = 0.02;
    private const double MinRatio = 1.5;

    /// <summary>Finds material increases in a column's unexpected missing values.</summary>
    /// <param name="said">The column's prediction from the other columns.</param>
    /// <param name="rowsBefore">The number of leading rows that are reference rows.</param>
    public static IEnumerable<UnexpectedMissingValues> Find(
        ColumnFeatures column,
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
                .. marks.Zip(said[aspect], (mark, told) =>
                    mark > 0 ? Math.Pow(Math.Clamp((mark - told) / step, 0, 1), 2) : 0
                ),
            ];
            var now = odd[rowsBefore..];
            var before = odd[..rowsBefore];
            var share = ShareOf(marks[rowsBefore..]);
            var shareBefore = ShareOf(marks[..rowsBefore]);
            if (
                share > shareBefore
                && now.Average()
                    > Math.Max(before.Average() + MinGrowth, before.Average() * MinRatio)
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
