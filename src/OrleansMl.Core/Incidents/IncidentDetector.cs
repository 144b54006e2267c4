using System.Collections.Concurrent;
using OrleansMl.Core.Incidents.Rules;

namespace OrleansMl.Core.Incidents;

/// <summary>
/// Finds broken columns in a block of requests or appended rows. It cuts the history into blocks of about the same size, which show how much
/// each column normally varies. The order of a block's own rows does not matter. Thread-safe.
/// </summary>
/// <remarks>
/// A two-sample test would reject nearly every block of real data, because rows are correlated in time and drift is normal. The null
/// distribution is therefore empirical: windows slide over the history with half their length as the stride, and the extremes of their
/// statistics are the limits. <see cref="ColumnRules"/> checks each column alone against them. <see cref="RelationCheck"/> then explains
/// some of those incidents by a swap or an inversion, and adds the faults that show only in the correlations between columns.
/// </remarks>
public sealed class IncidentDetector
{
    /// <summary>The fewest rows in which a fraction of missing values is meaningful.</summary>
    public const int MinRows = 20;

    private const int MinRowsForSubtle = 128;
    private const int MinBlocks = 8;
    private const int MinBlockRows = 16;

    // After this many live blocks, they show themselves whether windows are short.
    private const int FirstBlocks = 3;

    private readonly ColumnHistory[] _columns;
    private readonly ConcurrentDictionary<
        int,
        (ColumnLimits[] Limits, BlockRelations Relations)
    > _bySize = new();

    /// <param name="history">The values of each column, in the order of the rows; at least one row.</param>
    public IncidentDetector(IReadOnlyList<SampledColumn> columns, IEnumerable<double[]> history) =>
        _columns = [.. columns.Zip(history, (column, values) => new ColumnHistory(column, values))];

    /// <summary>The most rows of the history that are contiguous enough to form a block.</summary>
    public int MaxBlockRows { get; init; } = int.MaxValue;

    /// <summary>Whether some column depends on the position of its row, as in data that was recorded over time.</summary>
    public bool IsOrdered => Array.Exists(_columns, column => column.IsOrdered);

    internal ColumnRules Rules { get; init; } = ColumnRules.Default;

    /// <summary>Checks a block of live rows, which may come long after the history.</summary>
    /// <param name="block">The values of each column.</param>
    /// <param name="memory">The result of <see cref="BlockFindings.Remember(IReadOnlyList{Incident})"/> for the previous block; null for the first.</param>
    public BlockFindings Check(double[][] block, IReadOnlyList<ColumnMemory>? memory) =>
        Check(block, memory ?? NoMemory(), followsHistory: false, isShort: null);

    /// <summary>Checks rows that follow the history.</summary>
    /// <param name="block">The values of each column.</param>
    /// <param name="isShort">Whether they cover too little time for every column to change.</param>
    public IReadOnlyList<Incident> CheckAppended(double[][] block, bool isShort) =>
        Check(block, NoMemory(), followsHistory: true, isShort).Incidents;

    private ColumnMemory[] NoMemory() => [.. _columns.Select(_ => new ColumnMemory())];

    private BlockFindings Check(
        double[][] block,
        IReadOnlyList<ColumnMemory> memory,
        bool followsHistory,
        bool? isShort
    )
    {
        var (limits, relations) = _bySize.GetOrAdd(SizeFor(block[0].Length), Learn);
        ColumnCheck[] checks =
        [
            .. _columns.Select(
                (column, i) =>
                    new ColumnCheck(
                        Rules,
                        new(
                            i,
                            column,
                            limits[i],
                            memory[i],
                            block[i].Length,
                            BlockSummary.Sort(block[i])
                        )
                    )
            ),
        ];
        List<Incident> gaps = [.. checks.SelectMany(check => check.Gaps)];

        // A health check or a load test repeats one row, which says nothing about the sources.
        if (
            checks.Count(check => check.IsUnusuallyConstant) > 1
            && Array.TrueForAll(checks, check => check.Summary is not { Distinct: > 1 })
        )
            return new BlockFindings(gaps, memory, new BlockSummary?[checks.Length]);

        var calendar = checks.Where((_, i) => _columns[i].IsCalendar).ToList();
        isShort ??=
            calendar.Count > 0
            && calendar.TrueForAll(check => check.Summary is { Distinct: 1 })
            && memory.Max(each => each.SoundBlocks) < FirstBlocks;
        List<Incident> changes =
        [
            .. checks
                .Select(
                    (check, i) =>
                        check.FindChange(
                            new(
                                followsHistory || memory[i].Sound is not null,
                                isShort.Value,
                                IsBrief: !followsHistory && block[0].Length < MinRowsForSubtle
                            )
                        )
                )
                .OfType<Incident>(),
        ];
        var incidents = new RelationCheck(_columns, checks, relations, memory, block).Complete(
            changes,
            gaps
        );
        return new BlockFindings(
            [
                .. gaps.Where(gap => !incidents.Exists(incident => Explains(incident, gap))),
                .. incidents,
            ],
            memory,
            [.. checks.Select(check => check.Summary)]
        );
    }

    /// <summary>A frequent value looks like a placeholder in another unit or column, and a swap moves missing values too.</summary>
    private static bool Explains(Incident incident, Incident gap) =>
        incident.Columns.Contains(gap.Columns[0])
        && (
            gap.Value is { } value
                ? incident.Cause is IncidentCause.UnitChange or IncidentCause.Swapped
                    && !PlaceholderRule.IsCommonPlaceholder(value)
                : incident.Cause is IncidentCause.Swapped
        );

    /// <summary>Rounds down to one of a few sizes. Smaller blocks vary more, so the limits stay on the safe side.</summary>
    private int SizeFor(int rows)
    {
        const double SizesPerDoubling = 3;
        var history = _columns[0].Values.Length;
        var wanted = Math.Max(
            MinBlockRows,
            Math.Min(Math.Min(rows, MaxBlockRows), history / MinBlocks)
        );
        return Math.Min(
            history,
            (int)Math.Pow(2, Math.Floor(SizesPerDoubling * Math.Log2(wanted)) / SizesPerDoubling)
        );
    }

    private (ColumnLimits[], BlockRelations) Learn(int size)
    {
        List<Range> blocks = [];
        for (var end = _columns[0].Values.Length; end >= size; end -= Math.Max(1, size / 2))
            blocks.Add((end - size)..end);
        blocks.Reverse();
        return (
            [.. _columns.Select(column => new ColumnLimits(column, blocks))],
            new BlockRelations(_columns, blocks)
        );
    }
}
