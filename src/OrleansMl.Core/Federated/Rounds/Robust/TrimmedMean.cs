using System.Runtime.Intrinsics;
using OrleansMl.Contracts;

namespace OrleansMl.Core.Federated.Rounds.Robust;

/// <summary>
/// The mean of each coordinate without the ⌊share · updates⌋ smallest and as many largest values (Yin et al. 2018, arXiv
/// 1803.01498, definition 2). Withstands as many wrong updates as are left out at an end.
/// </summary>
public sealed class TrimmedMean : IRobustRule
{
    /// <summary>In a job's <c>aggregation.rule</c>.</summary>
    public const string Name = "trimmed_mean";

    // 0.29 · 100 is 28.999999999999996 in binary.
    private const double Slack = 1e-9;

    private readonly double _share;

    /// <summary>Makes the rule.</summary>
    /// <param name="share">Left out at each end, from 0 to below 0.5.</param>
    /// <exception cref="InvalidInputException">The share is another.</exception>
    public TrimmedMean(double share)
    {
        if (!(share >= 0 && share < 0.5))
            throw new InvalidInputException(
                $"aggregation.share: expected a fraction of at least 0 and below 0.5 for trimmed_mean, got {share}."
            );
        _share = share;
    }

    /// <summary>The fewest updates of which at least <paramref name="byzantine"/> are left out at each end; <see cref="int.MaxValue"/> with a share of 0, which leaves out none.</summary>
    /// <param name="byzantine">Updates that may be arbitrary; at least 0.</param>
    public int Least(int byzantine) =>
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

    /// <summary>Values left out at each end.</summary>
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
