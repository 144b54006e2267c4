using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Validation;

/// <summary>How likely differences between two sets of rows are where both are drawn alike.</summary>
internal static class TwoSampleTests
{
    /// <summary>How often the tests of one kind, over all columns, may report rows that are like those before.</summary>
    public const double Alarm = 2e-3;

    /// <summary>How likely so many of all rows of a kind are among the new ones, or more, by Fisher's exact test; 1 where their share has not grown.</summary>
    /// <param name="there">Such rows among the new ones.</param>
    /// <param name="rows">New rows.</param>
    /// <param name="before">Such rows among those before.</param>
    /// <param name="rowsBefore">Rows before.</param>
    public static double Of(long there, long rows, long before, long rowsBefore)
    {
        if ((double)there * rowsBefore <= (double)before * rows)
            return 1;
        var term = Math.Exp(
            LogChoose(rows, there)
                + LogChoose(rowsBefore, before)
                - LogChoose(rows + rowsBefore, there + before)
        );
        var sum = 0.0;
        for (double more = there, fewer = before; term > sum * 1e-12; more++, fewer--)
        {
            sum += term;
            term *= (rows - more) * fewer / ((more + 1) * (rowsBefore - fewer + 1));
        }
        return sum;
    }

    /// <summary>The same of pairs of rows, of which there are as many as the square of the rows.</summary>
    public static double OfPairs(long there, double rows, long before, double rowsBefore) =>
        there == 0
            ? 1
            : SpecialFunctions.RegularizedBeta(
                rows * rows / ((rows * rows) + (rowsBefore * rowsBefore)),
                there,
                before + 1
            );

    /// <summary>
    /// How likely some rows' mean score is so far below that of the others, were all rows dealt out anew; 1 where it is hardly
    /// below. By the saddle point: a normal curve is wrong by orders of magnitude where a few rows carry the sum.
    /// </summary>
    public static double OfLess(double[] scores, double[] others)
    {
        var all = scores.Length + others.Length;
        var (share, mean) = ((double)scores.Length / all, (scores.Sum() + others.Sum()) / all);
        double[] lacks = [.. scores.Concat(others).Select(score => mean - score)];
        var seen = lacks.Take(scores.Length).Sum();
        var variance = share * (1 - share) * lacks.Sum(lack => lack * lack);
        if (seen <= Math.Sqrt(variance))
            return 1;
        // The tilt of the deal under which what was seen is usual.
        var (low, high) = (0.0, 20 * seen / variance);
        for (var i = 0; i < 24; i++)
        {
            var middle = (low + high) / 2;
            (low, high) =
                lacks.Sum(lack => lack * Dealt(middle * lack)) < seen
                    ? (middle, high)
                    : (low, middle);
        }
        var cumulant = lacks.Sum(lack =>
            lack > 0
                ? (high * lack) + Math.Log(share / Dealt(high * lack))
                : Math.Log((1 - share) / (1 - Dealt(high * lack)))
        );
        var root = Math.Sqrt(2 * Math.Max(0, (high * seen) - cumulant));
        return SpecialFunctions.TwoSidedNormal(root) / 2;

        double Dealt(double tilt) => share / (share + ((1 - share) * Math.Exp(-tilt)));
    }

    private static double LogChoose(double all, double some) =>
        SpecialFunctions.LogGamma(all + 1)
        - SpecialFunctions.LogGamma(some + 1)
        - SpecialFunctions.LogGamma(all - some + 1);
}
