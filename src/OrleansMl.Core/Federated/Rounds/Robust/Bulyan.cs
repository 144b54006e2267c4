using System.Runtime.Intrinsics;

namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// Krum, then a trimmed mean (El Mhamdi et al. 2018, arXiv 1802.07927, section 4): θ = n − 2f updates are chosen one after the
/// other by Krum among those left, and each coordinate is the mean of its θ − 2f values nearest to their median. So an update that
/// is near the others but for one coordinate gains nothing. Needs n ≥ 4f + 3 updates.
/// </summary>
public sealed class Bulyan : IRobustRule
{
    /// <summary>In a job's <c>aggregation.rule</c>.</summary>
    public const string Name = "bulyan";

    private readonly int _byzantine;

    /// <summary>Makes the rule.</summary>
    /// <param name="byzantine">f: updates that may be arbitrary, at least 0.</param>
    public Bulyan(int byzantine)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(byzantine);
        _byzantine = byzantine;
    }

    /// <inheritdoc/>
    public int Least(int byzantine) => checked((4 * byzantine) + 3);

    /// <inheritdoc/>
    public void Combine(
        IUpdateWindows updates,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        RobustRules.Check(this, Name, _byzantine, updates);
        var scores = new KrumScores(GramMatrix.Of(updates, workers, cancellationToken), _byzantine);
        var chosen = new int[updates.Count - (2 * _byzantine)];
        for (var i = 0; i < chosen.Length; i++)
            chosen[i] = scores.TakeBest();
        var kept = chosen.Length - (2 * _byzantine);
        SortedColumns.Combine(
            updates,
            chosen,
            (sorted, rows, results) =>
            {
                for (var half = 0; half < 2; half++)
                {
                    var (low, high) = Median.Middle(sorted, rows, half);
                    Mean(sorted, rows, kept, half, low, upper: false).CopyTo(results[(half * 8)..]);
                    Mean(sorted, rows, kept, half, high, upper: true)
                        .CopyTo(results[((half * 8) + 4)..]);
                }
            },
            sink,
            workers,
            cancellationToken
        );
    }

    /// <summary>The means of the values nearest to the medians, for four columns. Of two that are equally far the smaller is taken.</summary>
    private static Vector256<double> Mean(
        ReadOnlySpan<int> sorted,
        int rows,
        int kept,
        int half,
        Vector256<double> medians,
        bool upper
    )
    {
        // The nearest values stand in a row: where it begins is the number of steps by which it gets nearer.
        var begin = Vector256<double>.Zero;
        for (var row = 0; row + kept < rows; row++)
        {
            var left = medians - Values(sorted, row, half, upper);
            var right = Values(sorted, row + kept, half, upper) - medians;
            begin += Vector256.ConditionalSelect(
                Vector256.LessThan(right, left),
                Vector256<double>.One,
                Vector256<double>.Zero
            );
        }
        var end = begin + Vector256.Create((double)kept);
        var sum = Vector256<double>.Zero;
        for (var row = 0; row < rows; row++)
        {
            var place = Vector256.Create((double)row);
            var within =
                Vector256.GreaterThanOrEqual(place, begin) & Vector256.LessThan(place, end);
            sum += Values(sorted, row, half, upper) & within;
        }
        return sum / Vector256.Create((double)kept);
    }

    private static Vector256<double> Values(ReadOnlySpan<int> sorted, int row, int half, bool upper)
    {
        var values = ColumnSort.Values(sorted, row, half);
        return upper ? Vector256.WidenUpper(values) : Vector256.WidenLower(values);
    }
}
