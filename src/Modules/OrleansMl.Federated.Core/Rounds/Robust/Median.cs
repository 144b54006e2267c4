using System.Runtime.Intrinsics;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// The coordinate-wise median, averaging the middle two for an even count. Robust while fewer than half of the updates are corrupt (Yin et al.
/// 2018, arXiv 1803.01498, definition 1).
/// </summary>
public sealed class Median : IRobustRule
{
    /// <summary>The rule's name in <c>aggregation.rule</c>.</summary>
    public const string Name = "median";

    /// <inheritdoc/>
    public int MinUpdates(int byzantine) => checked((2 * byzantine) + 1);

    /// <inheritdoc/>
    public void Combine(
        IUpdateWindows updates,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        RobustRules.Check(this, Name, 0, updates);
        SortedColumns.Combine(
            updates,
            [.. Enumerable.Range(0, updates.Count)],
            static (sorted, rows, results) =>
            {
                for (var half = 0; half < 2; half++)
                {
                    var (low, high) = Middle(sorted, rows, half);
                    low.CopyTo(results[(half * 8)..]);
                    high.CopyTo(results[((half * 8) + 4)..]);
                }
            },
            sink,
            workers,
            cancellationToken
        );
    }

    /// <summary>The medians of eight sorted columns.</summary>
    /// <param name="sorted">Rows × 16; see <see cref="ColumnSort"/>.</param>
    /// <param name="rows">At least 1.</param>
    /// <param name="half">0 or 1.</param>
    internal static (Vector256<double> Low, Vector256<double> High) Middle(
        ReadOnlySpan<int> sorted,
        int rows,
        int half
    )
    {
        var below = ColumnSort.Values(sorted, (rows - 1) / 2, half);
        var above = ColumnSort.Values(sorted, rows / 2, half);
        return (
            (Vector256.WidenLower(below) + Vector256.WidenLower(above)) * 0.5,
            (Vector256.WidenUpper(below) + Vector256.WidenUpper(above)) * 0.5
        );
    }
}
