using System.Runtime.Intrinsics;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// Krum followed by a trimmed mean (El Mhamdi et al. 2018, arXiv 1802.07927, section 4). Selects θ = n − 2f updates by repeated Krum, then
/// averages each coordinate's θ − 2f values nearest their median. This defeats updates that deviate in only one coordinate. Requires n ≥ 4f + 3
/// updates.
/// </summary>
public sealed class Bulyan : IRobustRule
{
    /// <summary>The rule's name in <c>aggregation.rule</c>.</summary>
    public const string Name = "bulyan";

    private readonly int _byzantine;

    /// <param name="byzantine">f, the number of Byzantine updates tolerated; at least 0.</param>
    public Bulyan(int byzantine)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(byzantine);
        _byzantine = byzantine;
    }

    /// <inheritdoc/>
    public int MinUpdates(int byzantine) => checked((4 * byzantine) + 3);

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

    /// <summary>Averages the values nearest the median in four columns. Ties go to the smaller value.</summary>
    private static Vector256<double> Mean(
        ReadOnlySpan<int> sorted,
        int rows,
        int kept,
        int half,
        Vector256<double> medians,
        bool upper
    )
    {
        // The nearest values are contiguous. Their start index is the number of shifts that bring the range closer to the median.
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
