using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Applies corrections to a dataset's series, removes stray rows, and describes both. Not thread-safe.</summary>
/// <param name="firstImport">The dataset version of the oldest rows.</param>
/// <param name="trainedOn">For a served history, the dataset version that the model was trained on. Null for training, which repairs less, because its errors reach a person.</param>
internal sealed class SeriesRepair(
    ForecastPlan plan,
    TimeGrid grid,
    int firstImport,
    int? trainedOn
)
{
    private const string IncompleteEnd = "Left out until the last step is complete";
    private const string Conflicting =
        "Treated as unknown, because the same import has another value for that time, and 'duplicates' is not set";
    private const string Rewritten =
        "Left out, because an append changed most earlier values, as with another unit. Append the right values, or retrain with 'duplicates: last'";

    private readonly List<SeriesNote> _notes = [];
    private readonly Dictionary<string, (long Rows, long Time)> _totals = [];
    private long _unread;
    private string? _unreadProblem;

    /// <summary>The repairs of recent rows that the training did not see.</summary>
    public IReadOnlyList<SeriesNote> Notes => _notes;

    /// <summary>The number of rows between two steps, or at the same step as another row of their import.</summary>
    public long Misfits { get; private set; }

    private bool IsSent => firstImport == int.MaxValue;

    /// <summary>Describes the repairs of all series, without naming any.</summary>
    public IEnumerable<string> Summarize() =>
        _totals
            .Select(total => Describe(total.Key, total.Value.Rows, total.Value.Time))
            .Concat(_unread > 0 ? [DescribeUnread(_unread)] : []);

    /// <summary>Repairs a series' rows, which are in ascending order.</summary>
    /// <param name="farFuture">The first time that is mistyped, or null.</param>
    public void Apply(string key, List<Observation> rows, long? farFuture)
    {
        var distant = Remove(rows, row => row.Time >= farFuture);
        var between = Remove(rows, row =>
            (trainedOn is not null || row.Import > firstImport) && grid.IndexOf(row.Time) is null
        );
        Misfits += between.Count;
        if (plan.Duplicates is DuplicateRule.Reject or DuplicateRule.Last)
            Correct(key, rows);

        Report(key, rows, distant, "Left out, because the time is far after all others");
        Report(
            key,
            rows,
            between,
            $"Left out, because the time is not on the steps of {grid.Describe()}"
        );
        ClearSentinels(key, rows);
    }

    /// <summary>Marks the codes for missing values among a series' rows as unknown.</summary>
    public void ClearSentinels(string key, List<Observation> rows)
    {
        var (cleared, doubtful) = FindSentinels(rows);
        var codes = cleared.ConvertAll(position => rows[position]);
        foreach (var position in cleared)
            rows[position] = rows[position] with { Value = double.NaN };
        rows.RemoveRange(0, rows.TakeWhile(row => double.IsNaN(row.Value)).Count());

        foreach (var same in codes.GroupBy(row => row.Value))
            Note(
                [.. same],
                $"Treated as unknown, because {same.Key} looks like a code for a missing value"
            );
        Note(doubtful, "Read as a real value, although -1 is often a code for a missing one");

        void Note(List<Observation> found, string action)
        {
            Report(key, rows, found, action);
            if (IsSent && found.Count > 0)
                _notes.Add(new(key, Describe(action, found.Count, found[^1].Time)));
        }
    }

    /// <summary>Reports the rows of a series whose time cells are no times.</summary>
    public void ReportUnread(
        string key,
        List<Observation> rows,
        List<Observation> unread,
        string problem
    )
    {
        Misfits += unread.Count;
        _unread += unread.Count;
        _unreadProblem = problem;
        if (IsRecent(rows, unread.Max(row => row.Import)))
            _notes.Add(new(key, DescribeUnread(unread.Count)));
    }

    /// <summary>Removes the rows of a first or last step that is incomplete, in the whole table or in a series that is late.</summary>
    public void RemovePartialSteps(IReadOnlyDictionary<string, List<Observation>> series)
    {
        long[] times = [.. series.Values.SelectMany(TimesOf).Distinct().Order()];
        var first = PartialSteps.Find(times, grid, isEnd: false);
        var last = PartialSteps.Find(Enumerable.Reverse(times), grid, isEnd: true);
        foreach (var (key, rows) in series)
        {
            var own = PartialSteps.Find(
                TimesOf(rows).Reverse(),
                grid,
                isEnd: true,
                mustBeRegular: true
            );
            var start = first is null ? long.MinValue : grid.TimeOf(first.Value + 1);
            var end = (own ?? last) is { } index ? grid.TimeOf(index) : long.MaxValue;
            var leading = Remove(rows, row => IsSingle(row) && row.Time < start);
            var trailing = Remove(rows, row => IsSingle(row) && row.Time >= end);
            Report(
                key,
                rows,
                leading,
                "Left out, because the first step is incomplete",
                isRoutine: true
            );
            Report(key, rows, trailing, IncompleteEnd, isRoutine: true);
            if (IsSent && trailing.Count > 0)
                _notes.Add(new(key, Describe(IncompleteEnd, trailing.Count, trailing[^1].Time)));
        }

        // The steps that another table supplied are summed already.
        bool IsSingle(Observation row) => IsSent || row.Place != default;

        IEnumerable<long> TimesOf(List<Observation> rows) =>
            rows.Where(IsSingle).Select(row => row.Time);
    }

    /// <summary>Clocks are set back in the night to a Sunday in autumn, which is in March or April in the southern hemisphere.</summary>
    public static bool MayRepeat(long time, TimeGrid grid) =>
        grid is { Unit: TimeUnit.Microsecond, Step: <= TimeGrid.Hour }
        && (
            grid.Clock?.InstantsOf(time).Skip(1).Any()
            ?? TimeGrid.DateOf(time)
                is { DayOfWeek: DayOfWeek.Sunday, Hour: <= 3, Month: 3 or 4 or 10 or 11 }
        );

    private void Correct(string key, List<Observation> rows)
    {
        List<Observation> kept = new(rows.Count);
        List<Observation> corrections = [];
        List<Observation> conflicts = [];
        List<int> contradictions = [];
        var isRejected = plan.Duplicates is DuplicateRule.Reject;
        var repeats = 0;
        long? previous = null;
        var sameStep = 0;
        foreach (var row in rows)
        {
            var index = grid.IndexOf(row.Time);
            sameStep = index is not null && index == previous ? sameStep + 1 : 0;
            previous = index;
            if (sameStep == 0 || (sameStep == 1 && isRejected && MayRepeat(row.Time, grid)))
            {
                kept.Add(row);
                continue;
            }

            var earlier = kept[^1];
            if (row.Import != earlier.Import)
            {
                kept[^1] = row.Import > earlier.Import ? row : earlier;
                if (row.Value != earlier.Value)
                    corrections.Add(kept[^1]);
                if (SeriesMath.Contradict(row.Value, earlier.Value))
                    contradictions.Add(kept[^1].Import);
            }
            else if (isRejected && trainedOn is not null)
            {
                repeats++;
                if (row.Value != earlier.Value)
                {
                    kept[^1] = row with { Value = double.NaN };
                    conflicts.Add(row);
                }
            }
            else
                kept.Add(row);
        }

        // Files that disagree on most times are different series, which training asks the user to name.
        if (trainedOn is null && IsRewrite(contradictions.Count))
            return;

        int[] rewrites =
        [
            .. contradictions
                .CountBy(import => import)
                .Where(each => isRejected && IsRewrite(each.Value))
                .Select(each => each.Key)
                .Order(),
        ];
        if (rewrites is [var first, ..])
        {
            // Later imports probably have the new unit too, until one rewrites the values again.
            var end = rewrites is [_, var next, ..] ? next : int.MaxValue;
            var skipped = Remove(rows, row => row.Import >= first && row.Import < end);
            if (end == int.MaxValue)
                Report(key, rows, skipped, Rewritten);
            Correct(key, rows);
            return;
        }

        rows.Clear();
        rows.AddRange(kept);
        Misfits += repeats;
        Report(key, rows, conflicts, Conflicting);
        Report(key, rows, corrections, "Used as a correction of an earlier value", isRoutine: true);

        bool IsRewrite(int changed) => changed >= StrayRows.MinValues && 2 * changed > kept.Count;
    }

    /// <summary>Returns the positions of the sentinel values, and the rows with -1 that may be returns instead.</summary>
    private static (List<int> Certain, List<Observation> Doubtful) FindSentinels(
        List<Observation> rows
    )
    {
        if (!rows.Exists(row => Sentinels.Include(row.Value)))
            return ([], []);

        var others = rows.Select(row => row.Value)
            .Where(value => !Sentinels.Include(value) && !double.IsNaN(value))
            .ToList();
        if (others.Count < StrayRows.MinValues || 2 * others.Count < rows.Count)
            return ([], []);

        var min = others.Min();
        var max = others.Max();
        var areCounts = others.TrueForAll(double.IsInteger);
        List<int> certain = [];
        List<Observation> doubtful = [];
        var earlier = 0;
        foreach (var (position, row) in rows.Index())
        {
            var changesSign = row.Value < 0 && min >= 0;
            if (!Sentinels.Include(row.Value))
                earlier++;
            else if (StrayRows.IsUnusual(row.Value, min, max))
                certain.Add(position);
            else if (changesSign && row.Value == -1 && areCounts && AreSmallNear(earlier))
                doubtful.Add(row);
            else if (changesSign)
                certain.Add(position);
        }
        return (certain, doubtful);

        bool AreSmallNear(int index)
        {
            const int Count = StrayRows.MinValues;
            var start = Math.Clamp(index - (Count / 2), 0, others.Count - Count);
            return others.GetRange(start, Count).Order().ElementAt(Count / 2)
                <= Sentinels.MaxSmallCount;
        }
    }

    private static List<Observation> Remove(List<Observation> rows, Predicate<Observation> isStray)
    {
        var strays = rows.FindAll(isStray);
        if (strays.Count > 0)
            rows.RemoveAll(isStray);
        return strays;
    }

    private void Report(
        string key,
        List<Observation> rows,
        List<Observation> repaired,
        string action,
        bool isRoutine = false
    )
    {
        if (repaired.Count == 0)
            return;

        _totals[action] = (
            _totals.GetValueOrDefault(action).Rows + repaired.Count,
            repaired[^1].Time
        );
        var newest = repaired.Max(row => row.Import);
        var recent = repaired.FindAll(row => row.Import == newest);
        if (IsRecent(rows, newest))
            _notes.Add(
                new(key, Describe(action, recent.Count, recent[^1].Time)) { IsRoutine = isRoutine }
            );
    }

    /// <summary>A note on rows that training did not see ends once the series has grown by a horizon.</summary>
    private bool IsRecent(List<Observation> rows, int import) =>
        import > trainedOn
        && rows.Count - 1 - rows.FindLastIndex(row => row.Import <= import) < plan.Horizon;

    private string DescribeUnread(long rows) =>
        $"Left out {Plurals.Count(rows, "row")}: {_unreadProblem}.";

    private string Describe(string action, long rows, long time) =>
        $"{action}: {Plurals.Count(rows, "row", "rows, such as the one")} at {grid.Format(time)}.";
}
