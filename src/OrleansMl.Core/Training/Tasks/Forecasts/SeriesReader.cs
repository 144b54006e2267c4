using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Calendars;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;
using OrleansMl.Core.Training.Tasks.Forecasts.Effects;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Collects a table's rows by series, and places them on a grid. Training and serving share it. Not thread-safe.</summary>
public sealed class SeriesReader(ForecastPlan plan)
{
    /// <summary>With <c>gaps: zero</c>, a series is late for at least this many steps before it counts as discontinued.</summary>
    private const int MinLateSteps = 28;

    private readonly Dictionary<string, List<Observation>> _series = [];
    private readonly List<SeriesNote> _notes = [];
    private readonly TimeCells _times = new(plan);
    private readonly List<(string Key, Observation Row)> _unread = [];
    private readonly int[] _rows = new int[3];
    private long _incomplete;
    private long _merged;
    private long _repeatedHours;
    private long _gaps;
    private long _steps;
    private int _lateSeries;
    private bool _isDecoded;
    private bool _isLocal;
    private int _firstImport = int.MaxValue;

    /// <summary>The columns to read: the time, the series columns and the target.</summary>
    public IReadOnlyList<string> Columns { get; } = plan.Columns();

    /// <summary>For a served history, the dataset version that the model was trained on. Later rows then cause notes instead of errors.</summary>
    public int? TrainedOn { get; init; }

    /// <summary>Takes the known columns from each batch before it is added, if the table has them.</summary>
    public KnownReader Known { get; } = new(plan);

    /// <summary>Adds the rows of <see cref="Columns"/>. A row without a target is no observation.</summary>
    /// <param name="import">The dataset version that added the rows. They correct those of earlier versions.</param>
    /// <exception cref="InvalidInputException">There are too many rows.</exception>
    public void Add(DatasetBatch batch, int import)
    {
        _firstImport = Math.Min(_firstImport, import);
        var targets = batch.Columns[^1];
        List<Observation>? series = null;
        for (var row = 0; row < batch.Rows; row++)
        {
            if (row > 0 && !HasKeyOfPreviousRow(batch, row))
                series = null;
            if (TargetOf(targets, row) is not { } value)
                continue;

            var place = new RowPlace(batch.Splits[row], ++_rows[batch.Splits[row]]);
            series ??= FindSeries(batch, row);
            if (
                series is null
                || _times.Encode(batch.Columns, row) is not { } code
                || !double.IsFinite(value)
            )
                _incomplete++;
            else
                series.Add(new(code, value, place, import));
        }

        if (_rows.Sum(rows => (long)rows) > SeriesTable.MaxSteps)
            throw new InvalidInputException(
                $"A forecast supports at most {SeriesTable.MaxSteps:N0} observations, but the dataset has more. Keep only the recent ones, or divide the series among several datasets."
            );
    }

    /// <summary>Adds an observation that a caller sent, with its time on the grid's clock.</summary>
    /// <param name="known">The values of the known columns by name; null if the caller sent none.</param>
    /// <exception cref="InvalidInputException">A known value does not fit its column.</exception>
    public void Add(
        string key,
        long time,
        double value,
        IReadOnlyDictionary<string, string?>? known = null
    )
    {
        _isDecoded = true;
        _isLocal = true;
        ListOf(key).Add(new(time, value, known is null ? default : Known.Add(known), Import: 0));
    }

    /// <summary>Extends each series backward with the values that another table has before its first row.</summary>
    public void AddEarlier(SeriesTable history)
    {
        Localize(history.Grid);
        foreach (var (key, rows) in _series.Where(series => series.Value.Count > 0))
        {
            if (!history.Series.TryGetValue(key, out var series))
                continue;

            var first = history.Grid.IndexOf(rows.Min(row => row.Time));
            for (var index = series.First; index <= series.Last && index < first; index++)
            {
                if (series.Values[index - series.First] is not double.NaN and var value)
                    rows.Add(new(history.Grid.TimeOf(index), value, default, Import: 0));
            }
        }
    }

    /// <summary>Finds the grid of the rows.</summary>
    /// <exception cref="InvalidInputException">The rows have no times, or no regular step.</exception>
    public TimeGrid DetectGrid()
    {
        var notation = _times.Detect(_series.Values.SelectMany(rows => rows), _firstImport);
        Decode(notation);
        Sort();
        var grid = new GridDetection(plan, _series.Values, notation).Find();

        var original = _unread.FindAll(each => each.Row.Import == _firstImport);
        return original.Count == 0
            ? grid
            : throw new InvalidInputException(
                $"time: {_times.DescribeUnread(original[0].Row.Time, grid)}. Correct the value, or import the file with --missing and that value to leave out its rows."
            );
    }

    /// <summary>Places the rows on a grid.</summary>
    /// <param name="keepsRows">Whether to fill <see cref="TimeSeries.Rows"/>.</param>
    public SeriesTable ToTable(TimeGrid grid, bool keepsRows = false)
    {
        Localize(grid);
        Sort();
        var repair = new SeriesRepair(plan, grid, _firstImport, TrainedOn);
        // A history that the caller sent has no imports that correct each other, and its times are taken as they are.
        if (_firstImport == int.MaxValue)
        {
            foreach (var (key, rows) in _series)
                repair.ClearSentinels(key, rows);
        }
        else
        {
            var farFuture = StrayRows.FindFarFuture(
                _series.Values,
                plan.Horizon,
                grid.Unit is not TimeUnit.Count,
                grid
            );
            foreach (var (key, rows) in _series)
                repair.Apply(key, rows, farFuture);
            foreach (var unread in _unread.GroupBy(each => each.Key, each => each.Row))
                repair.ReportUnread(
                    unread.Key,
                    _series[unread.Key],
                    [.. unread],
                    _times.DescribeUnread(unread.Last().Time, grid)
                );
        }

        if (grid.Aggregates && plan.Duplicates is DuplicateRule.Sum)
            repair.RemovePartialSteps(_series);

        var end = _series
            .Values.Where(rows => rows.Count > 0)
            .Max(rows => grid.IndexOf(rows[^1].Time));
        Dictionary<string, TimeSeries> placed = [];
        Dictionary<string, string> problems = [];
        foreach (var (key, rows) in _series.Where(series => series.Value.Count > 0))
        {
            var last = FindLast(key, rows, grid, end);
            if (FindProblem(rows, grid, last) is { } problem)
                problems[key] = $"{SeriesTable.Describe(key)} {problem}";
            else
                placed[key] = Place(key, rows, grid, last, keepsRows);
        }

        var outliers = new KnownOutliers(plan, grid);
        foreach (var series in placed.Values)
            outliers.Clear(series);
        return new SeriesTable(placed, problems, grid)
        {
            Notes =
            [
                .. DescribeCalendar(grid),
                .. repair.Summarize(),
                .. outliers.Summarize(),
                .. Describe(),
            ],
            Caveats = repair.Notes.Concat(_notes).Concat(outliers.Notes).ToLookup(note => note.Key),
            MisfitFraction = (double)repair.Misfits / Math.Max(1, _rows.Sum()),
        };
    }

    /// <summary>Returns a row's target; null if it is missing.</summary>
    internal static double? TargetOf(ColumnBatch targets, int row)
    {
        var value = targets.Numbers?[row] ?? targets.Integers![row];
        return targets.Missing?[row] is true || double.IsNaN(value) ? null : value;
    }

    /// <summary>Replaces the codes of the dataset's rows with their times.</summary>
    private void Decode(TimeNotation? notation)
    {
        if (_isDecoded || notation is null)
            return;

        _isDecoded = true;
        foreach (var (key, rows) in _series)
        {
            _unread.AddRange(rows.Where(IsUnread).Select(row => (key, row)));
            rows.RemoveAll(IsUnread);
        }
        Convert(code => _times.Decode(code, notation)!.Value);

        bool IsUnread(Observation row) =>
            row.Place != default && _times.Decode(row.Time, notation) is null;
    }

    private void Localize(TimeGrid grid)
    {
        Decode(grid.Notation);
        if (!_isLocal && grid.Clock is not null)
            Convert(grid.ToLocal);
        _isLocal = true;
    }

    private void Convert(Func<long, long> convert)
    {
        foreach (var rows in _series.Values)
        foreach (ref var row in CollectionsMarshal.AsSpan(rows))
        {
            if (row.Place != default)
                row = row with { Time = convert(row.Time) };
        }
    }

    private bool HasKeyOfPreviousRow(DatasetBatch batch, int row)
    {
        for (var i = _times.Count; i < batch.Columns.Count - 1; i++)
        {
            var column = batch.Columns[i];
            var isSame = column.Texts is { } texts
                ? texts[row] == texts[row - 1]
                : column.Integers![row] == column.Integers[row - 1]
                    && column.Missing?[row] == column.Missing?[row - 1];
            if (!isSame)
                return false;
        }
        return true;
    }

    private List<Observation>? FindSeries(DatasetBatch batch, int row)
    {
        var parts = new string[batch.Columns.Count - _times.Count - 1];
        for (var i = 0; i < parts.Length; i++)
        {
            if (CategoryText.Of(null, batch.Columns[i + _times.Count], row) is not { } part)
                return null;
            parts[i] = part;
        }
        return ListOf(SeriesTable.KeyOf(parts));
    }

    private List<Observation> ListOf(string key) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_series, key, out _) ??= [];

    // The sort is stable, so that the last of several rows is the last in the dataset.
    private void Sort()
    {
        foreach (
            var rows in _series.Values.Where(rows =>
                rows.Zip(rows.Skip(1)).Any(pair => pair.First.Time > pair.Second.Time)
            )
        )
            rows.OrderBy(row => row.Time).ToArray().CopyTo(CollectionsMarshal.AsSpan(rows));
    }

    private string? FindProblem(List<Observation> rows, TimeGrid grid, long last)
    {
        long? previous = null;
        var repeats = 0;
        foreach (var (time, _, _, _) in rows)
        {
            if (grid.IndexOf(time) is not { } index)
                return $"has a row at {grid.Format(time)}, but the other times are {grid.Describe()} apart, such as {grid.Format(grid.Anchor)}. Set 'step' (--step) to sum the rows per day, week or month.";

            repeats = index == previous ? repeats + 1 : 0;
            previous = index;
            if (
                repeats > 0
                && plan.Duplicates is DuplicateRule.Reject
                && !(repeats == 1 && SeriesRepair.MayRepeat(time, grid))
            )
                return $"has several rows at {grid.Format(time)}. If they belong to different series, name the columns that tell them apart under 'series' (--series). {(grid.Unit is TimeUnit.Count ? "If the time has several columns, name them all, as in 'time: [year, month]' (--time year,month). " : "")}Otherwise, set 'duplicates' to sum, mean or last.";
        }

        var steps = last - grid.IndexOf(rows[0].Time)!.Value + 1;
        return _steps + steps > SeriesTable.MaxSteps
            ? $"spans {steps:N0} steps of {grid.Describe()} from {grid.Format(rows[0].Time)}, but all series together may have at most {SeriesTable.MaxSteps:N0}. Check for a mistyped time."
            : null;
    }

    /// <summary>Returns the grid index at which a series ends, and notes if its rows stop unusually long before the table's end.</summary>
    private long FindLast(string key, List<Observation> rows, TimeGrid grid, long? end)
    {
        var own = grid.IndexOf(rows[^1].Time) ?? 0;
        var silence = (end ?? own) - own;
        if (silence == 0)
            return own;

        var indexes = rows.Select(row => grid.IndexOf(row.Time)).ToList();
        var longestGap = indexes.Zip(indexes.Skip(1), (earlier, later) => later - earlier - 1).Max()
            ?? 0;
        var isUnusual = silence > 2 * longestGap;
        var stop = $"its rows end at {grid.Format(rows[^1].Time)}, before those of other series";
        if (plan.Gaps is not GapValue.Zero)
        {
            if (isUnusual && silence >= plan.Horizon)
                _notes.Add(new(key, $"The series is stale: {stop}.") { IsForNextSteps = true });
            return own;
        }

        if (!isUnusual || rows.Count < StrayRows.MinValues)
            return own + silence;
        if (silence > Math.Max(MinLateSteps, 2 * plan.Horizon))
        {
            _notes.Add(new(key, $"The series is stale: {stop}. The steps since then count as 0."));
            return own + silence;
        }

        _lateSeries++;
        _notes.Add(
            new(
                key,
                $"The series seems to be late: {stop}. The steps since then count as unknown; if they were 0, append a row with 0."
            )
        );
        return own;
    }

    private TimeSeries Place(
        string key,
        List<Observation> rows,
        TimeGrid grid,
        long last,
        bool keepsRows
    )
    {
        var first = grid.IndexOf(rows[0].Time)!.Value;
        var values = new double[last - first + 1];
        var places = new RowPlace[keepsRows || Known.HasRows ? values.Length : 0];
        Array.Fill(values, plan.Gaps is GapValue.Zero ? 0 : double.NaN);
        _steps += values.Length;
        _gaps += values.Length;

        var previous = -1L;
        var count = 0;
        foreach (var (time, value, place, _) in rows)
        {
            var step = grid.IndexOf(time)!.Value - first;
            count = step == previous ? count + 1 : 1;
            previous = step;
            values[step] = count == 1 ? value : Merge(values[step], value, count);
            _gaps -= count == 1 ? 1 : 0;
            if (places.Length > 0)
                places[step] = place;
        }
        return new TimeSeries(key, first, values)
        {
            Rows = keepsRows ? places : [],
            Known = Known.Gather(places),
        };
    }

    private double Merge(double earlier, double value, int count)
    {
        if (double.IsNaN(earlier) || double.IsNaN(value))
            return double.IsNaN(value) ? earlier : value;

        if (plan.Duplicates is DuplicateRule.Reject)
            _repeatedHours++;
        else
            _merged++;

        return plan.Duplicates switch
        {
            DuplicateRule.Sum => earlier + value,
            DuplicateRule.Last => value,
            _ => earlier + ((value - earlier) / count),
        };
    }

    private IEnumerable<string> DescribeCalendar(TimeGrid grid)
    {
        if (grid.Notation is { } notation)
            yield return $"Read {_times.Names} as {notation.Resolution.Name}.";
        if (grid.Fiscal is { } fiscal)
            yield return $"The steps are fiscal periods, which continue with {string.Join(", ", fiscal.Weeks)} weeks. Retrain after a year of 53 weeks.";
        if (grid.Clock is { } clock)
            yield return $"The steps follow the clock of {clock.Name}. 'time_zone' (--time-zone) sets another.";
        else if (plan.ImportedTimeZone is { } zone && grid.Length() < TimeGrid.Day)
            yield return $"The steps are in UTC, although the times were written in {zone}. Set 'time_zone' (--time-zone) if the daily pattern follows daylight saving time.";
        if (grid.Aggregates && _merged > 0)
            yield return $"Each step has the {(plan.Duplicates is DuplicateRule.Last ? "last value" : $"{plan.Duplicates}".ToLowerInvariant())} of its rows, and any known columns of its last row.";
    }

    private IEnumerable<string> Describe()
    {
        if (_incomplete > 0)
            yield return $"Left out: {Plurals.Count(_incomplete, "row")} without a time or a series.";
        if (_merged > 0)
            yield return $"Merged with an earlier row of the same series and time: {Plurals.Count(_merged, "row")}.";
        if (_repeatedHours > 0)
            yield return $"Averaged with an earlier row, because the hour repeats when daylight saving time ends: {Plurals.Count(_repeatedHours, "row")}.";
        if (_lateSeries > 0)
            yield return $"Not filled with 0 at the end, because the latest rows seem to be late: {_lateSeries:N0} series.";
        if (_gaps > 0)
            yield return $"{_gaps:N0} of {_steps:N0} steps have no value, and count as {(plan.Gaps is GapValue.Zero ? "0" : "unknown")}.";
    }
}
