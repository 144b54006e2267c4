using System.Runtime.Intrinsics;
using OrleansMl.Contracts;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// The coordinate-wise mean after dropping the ⌊share · updates⌋ smallest and largest values (Yin et al. 2018, arXiv 1803.01498, definition 2).
/// Tolerates as many corrupt updates as are trimmed from one end.
/// </summary>
public sealed class TrimmedMean : IRobustRule
{
    /// <summary>The rule's name in <c>aggregation.rule</c>.</summary>
    public const string Name = "trimmed_mean";

    // 0.29 · 100 is 28.999999999999996 in binary.
    private const double Slack = 1e-9;

    private readonly double _share;

    /// <param name="share">The fraction trimmed from each end, in [0, 0.5).</param>
    /// <exception cref="InvalidInputException">The fraction is out of range.</exception>
    public TrimmedMean(double share)
    {
        if (!(share >= 0 && share < 0.5))
            throw new InvalidInputException(
                $"aggregation.share: expected a fraction of at least 0 and below 0.5 for trimmed_mean, got {share}."
            );
        _share = share;
    }

    /// <summary>
    /// Returns the minimum update count at which <paramref name="byzantine"/> values are trimmed from each end, or <see cref="int.MaxValue"/>
    /// if the trim fraction is 0.
    /// </summary>
    /// <param name="byzantine">The number of Byzantine updates tolerated; at least 0.</param>
    public int MinUpdates(int byzantine) =>
        byzantine == 0
            ? 1
            : (int)Math.Min(int.MaxValue, Math.Ceiling((byzantine - Slack) / _share));

    /// <inheritdoc/>
    public void Combine(
        IUpdateWindows updates,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        RobustRules.Check(this, Name, 0, updates);
        var trimmed = Trimmed(updates.Count);
        SortedColumns.Combine(
            updates,
            [.. Enumerable.Range(0, updates.Count)],
            (sorted, rows, results) => Reduce(sorted, trimmed, rows - trimmed, results),
            sink,
            workers,
            cancellationToken
        );
    }

    /// <summary>Returns the number of values trimmed from each end.</summary>
    private int Trimmed(int updates) => (int)Math.Floor((_share * updates) + Slack);

    private static void Reduce(ReadOnlySpan<int> sorted, int from, int to, Span<double> results)
    {
        var count = Vector256.Create((double)(to - from));
        for (var half = 0; half < 2; half++)
        {
            var low = Vector256<double>.Zero;
            var high = Vector256<double>.Zero;
            for (var row = from; row < to; row++)
            {
                var values = ColumnSort.Values(sorted, row, half);
                low += Vector256.WidenLower(values);
                high += Vector256.WidenUpper(values);
            }
            (low / count).CopyTo(results[(half * 8)..]);
            (high / count).CopyTo(results[((half * 8) + 4)..]);
        }
    }
}
