using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Calendars;
using static OrleansMl.Core.Training.Tasks.Forecasts.TimeGrid;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

/// <summary>Finds the grid of the training rows, with its notation and time zone.</summary>
/// <param name="series">Each series' rows, in ascending order and not yet in local time.</param>
internal sealed class GridDetection(
    ForecastPlan plan,
    IReadOnlyCollection<List<Observation>> series,
    TimeNotation? notation
)
{
    /// <summary>The fraction of all rows that appends may put between the steps before the grid changes.</summary>
    private const double MaxStrayFraction = 0.02;

    /// <summary>The same for weeks and longer steps, which have few rows and would leave a grid of days almost empty.</summary>
    private const double MaxStrayFractionOfLongSteps = 0.1;

    /// <summary>The fraction of the times that must be midnights in a zone, to assume that zone.</summary>
    private const double MinMidnights = 0.9;

    private const int CheckedSteps = 4;
    private const double MaxAdjacentSteps = 1.5;

    private readonly bool _areDates = notation is not null || plan.Keys[0].Kind is ColumnKind.Date;
    private readonly string _column = plan.Columns()[0];

    /// <exception cref="InvalidInputException">The rows have no regular step, or the settings do not fit them.</exception>
    public TimeGrid Find()
    {
        var configured = plan.Step is null ? null : StepSetting.Parse(plan.Step);
        var farFuture = StrayRows.FindFarFuture(series, plan.Horizon, _areDates, configured)
            ?? long.MaxValue;
        long[] times = [.. RowsBefore(farFuture).Select(row => row.Time).Distinct().Order()];
        if (times.Length < 2)
            throw NoSteps();
        if (!_areDates && (plan.Step ?? plan.TimeZone) is not null)
            throw new InvalidInputException(
                $"'step' and 'time_zone' need dates or periods, but '{_column}' holds integers that count steps, such as {times[0]}."
            );

        var grid = configured ?? Detect(clock: null, farFuture);
        var clock = ChooseClock(times, grid);
        if (configured is not null)
            return Align(configured with { Notation = notation, Clock = clock }, times[^1]);

        RejectEvents(times, grid);
        return clock is null ? grid : Detect(clock, farFuture);
    }

    private IEnumerable<Observation> RowsBefore(long time) =>
        series.SelectMany(rows => rows).Where(row => row.Time < time);

    private LocalClock? ChooseClock(long[] times, TimeGrid grid)
    {
        // Dates without a time of day are local already.
        if (
            !_areDates
            || notation?.PeriodsPerYear is not null
            || times.All(time => time % Day == 0)
        )
            return null;
        if (plan.TimeZone is { } configured)
            return new(configured);
        if (grid.Length() < Day)
            return null;
        if (plan.ImportedTimeZone is { } imported && LocalClock.Exists(imported))
            return new(imported);

        // Midnights that were stored in UTC move by an hour twice a year.
        return times.CountBy(time => ((time % Day) + Day) % Day).Count(each => each.Value > 1) > 1
            ? LocalClock.FindChanging(clock =>
                times.Count(time => clock.ToLocal(time) % Day == 0) >= MinMidnights * times.Length
            )
            : null;
    }

    private TimeGrid Align(TimeGrid grid, long last)
    {
        grid = grid with { Anchor = grid.TimeOf(grid.IndexOf(grid.ToLocal(last)) ?? 0) };
        var starts = Enumerable.Range(0, CheckedSteps).Select(index => grid.TimeOf(index));
        return
            notation is null || starts.All(start => notation.Read(notation.Write(start)) == start)
            ? grid
            : throw new InvalidInputException(
                $"step: '{_column}' holds {notation.Resolution.Name}, which do not add up to steps of {grid.Describe()}."
            );
    }

    private TimeGrid Detect(LocalClock? clock, long farFuture)
    {
        var all = RowsBefore(farFuture);
        if (notation?.PeriodsPerYear is not null)
            return new(TimeUnit.Microsecond, notation.Resolution.Length, all.Max(row => row.Time))
            {
                Notation = notation,
            };

        // One appended Saturday must not turn business days into days.
        var firstImport = all.Min(row => row.Import);
        if (all.Any(row => row.Import > firstImport) && Until(firstImport) is { } original)
        {
            var strays = all.Count(row => original.IndexOf(original.ToLocal(row.Time)) is null);
            var fraction =
                _areDates && original.Length() >= Week
                    ? MaxStrayFractionOfLongSteps
                    : MaxStrayFraction;
            if (strays > 0 && strays <= Math.Max(series.Count, fraction * all.Count()))
                return original;
            // Plain dates may have been appended to times with offsets.
            if (clock is not null)
                return Until(int.MaxValue, original.ToLocal)!;
        }
        return Until(int.MaxValue) ?? throw NoSteps();

        TimeGrid? Until(int lastImport, Func<long, long>? toLocal = null)
        {
            toLocal ??= time => clock?.ToLocal(time) ?? time;
            var grid = FrequencyDetection.Find(
                [
                    .. series.Select(rows =>
                        rows.Where(row => row.Import <= lastImport && row.Time < farFuture)
                            .Select(row => toLocal(row.Time))
                    ),
                ],
                _areDates
            );
            return grid is null ? null : grid with { Notation = notation, Clock = clock };
        }
    }

    /// <summary>Single transactions lie on a grid of minutes too, but nobody means to forecast it.</summary>
    private void RejectEvents(long[] times, TimeGrid grid)
    {
        if (grid is not { Unit: TimeUnit.Microsecond, Step: < Hour })
            return;

        var adjacent = times
            .Zip(times.Skip(1))
            .Count(pair => pair.Second - pair.First < MaxAdjacentSteps * grid.Step);
        var isSparseSum =
            plan.Duplicates is DuplicateRule.Sum
            && grid.Step <= Minute
            && 2 * times.Length < (times[^1] - times[0]) / grid.Step;
        if (2 * adjacent < times.Length - 1 || isSparseSum)
            throw new InvalidInputException(
                $"The times in '{_column}' look like single events, such as {grid.Format(times[0])} and {grid.Format(times[1])}. Set 'step' (--step) to the period to sum them over: {StepSetting.Expected}."
            );
    }

    private InvalidInputException NoSteps() =>
        new(
            $"No series has rows at two different times in '{_column}'. Check that 'series' names only the columns that identify a series."
        );
}
