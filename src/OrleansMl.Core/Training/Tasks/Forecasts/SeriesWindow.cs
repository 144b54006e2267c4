using OrleansMl.Core.Training.Tasks.Forecasts.Methods;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>
/// A series as it is known at a forecast's origin. It holds no later value, so nothing that is computed from it can leak one. Training,
/// backtests and serving all get their features here. Not thread-safe.
/// </summary>
public sealed class SeriesWindow
{
    private const int CalendarFeatures = 4;
    private const int SummaryFeatures = 8;

    /// <summary>The cycles of the longer season that the trees read.</summary>
    private const int LongCycles = 4;

    private const int SpreadCycles = 8;

    /// <summary>In so large a unit, intermittent demand stays where the trees' Huber loss is quadratic, so that they learn its mean.</summary>
    private const int DemandSizesPerScale = 6;

    private const int MinRecentSteps = 28;
    private const double RelativeRoundingError = 1e-12;

    private readonly ForecastPlan _plan;
    private readonly ReadOnlyMemory<double> _history;
    private readonly long _origin;
    private readonly int _season;
    private readonly double _last;
    private readonly double _level;
    private readonly double _deviation;
    private readonly double _change;
    private readonly double _recentMean;
    private readonly double _recentTrend;
    private readonly double _trend;

    /// <summary>Summarizes a history.</summary>
    /// <param name="plan">The trained plan.</param>
    /// <param name="history">The values up to the origin, of which at least one is not a gap.</param>
    /// <param name="origin">The grid index of the last of them.</param>
    public SeriesWindow(ForecastPlan plan, ReadOnlyMemory<double> history, long origin)
    {
        _plan = plan;
        _history = history;
        _origin = origin;
        _season = plan.Seasons[0];
        var observed = history.Span[..(SeriesMath.LastObserved(history.Span) + 1)];
        var length = Math.Max(
            Math.Max(LongCycles * plan.Seasons[^1], SpreadCycles * _season),
            Math.Max(2 * plan.Horizon, MinRecentSteps)
        );
        var recent = observed[^Math.Min(length, observed.Length)..];

        _last = observed[^1];
        _level = SeriesMath.Mean(recent);
        _deviation = SeriesMath.MeanDistance(recent, _level);
        if (_deviation <= RelativeRoundingError * Math.Abs(_level))
            _deviation = SeriesMath.MeanDistance(observed, _last);
        _change = SeriesMath.MeanChange(recent, _season) is > 0 and var change
            ? change
            : _deviation;

        var block = Math.Max(_season, 4) / _season * _season;
        var blocks = recent.Length / block;
        _recentMean = SeriesMath.Mean(recent[^Math.Min(block, recent.Length)..]);
        _recentTrend =
            blocks < 2 ? 0 : (_recentMean - SeriesMath.Mean(recent[^(2 * block)..^block])) / block;
        _trend =
            blocks < 2
                ? 0
                : (_recentMean - SeriesMath.Mean(recent[^(blocks * block)..][..block]))
                    / ((blocks - 1) * block);
    }

    /// <summary>For an intermittent series, the mean size of the values that are not 0; otherwise null.</summary>
    internal double? DemandSize { get; init; }

    private LocalMethods Local => field ??= new(_history.Span, _plan.Seasons, _plan.Horizon);

    /// <summary>Returns the number of features that a tree method reads.</summary>
    public static int CountFeatures(ForecastPlan plan) =>
        1
        + CalendarFeatures
        + SummaryFeatures
        + plan.Lags.Count
        + (plan.Seasons.Count > 1 ? LongCycles + 1 : 0);

    /// <summary>Returns the unit of a tree method's features and target; 0 if the series never varied.</summary>
    public double ScaleOf(ForecastMethod method) =>
        (DemandSizesPerScale * DemandSize)
        ?? (method is ForecastMethod.Trees ? _deviation : _change);

    /// <summary>Returns the value to which a tree method's prediction is added.</summary>
    public double AnchorOf(ForecastMethod method, int step) =>
        method is ForecastMethod.Trees ? _level : SeasonalNaive(step);

    /// <summary>Writes the features of a tree method for the value some steps after the origin.</summary>
    public void WriteFeatures(ForecastMethod method, int step, Span<float> features)
    {
        var anchor = AnchorOf(method, step);
        var scale = ScaleOf(method) is > 0 and var unit ? unit : 1;
        var ahead = CyclesAhead(step, _season) * _season;
        features[0] = step;
        WriteCalendar(_origin + step, features.Slice(1, CalendarFeatures));

        var next = 1 + CalendarFeatures;
        ReadOnlySpan<double> summaries =
        [
            _last - anchor,
            _recentMean - anchor,
            (method is ForecastMethod.Trees ? SeasonalNaive(step) : _level) - anchor,
            PhaseMean(step, _season) - anchor,
            At(0) - At(-_season),
            _recentTrend * ahead,
            _trend * ahead,
            method is ForecastMethod.Trees ? _change : _deviation,
        ];
        foreach (var summary in summaries)
            features[next++] = (float)(summary / scale);

        for (var i = 0; i < _plan.Lags.Count; i++)
        {
            var offset = step - (ahead - _season) - _plan.Lags[i];
            features[next++] = (float)(
                (At(offset > 0 ? offset - _season : offset) - anchor) / scale
            );
        }

        if (_plan.Seasons is not [_, var longer])
            return;
        for (var cycle = 0; cycle < LongCycles; cycle++)
            features[next++] = (float)((InPhase(step, longer, cycle) - anchor) / scale);
        features[next] = (float)((PhaseMean(step, longer) - anchor) / scale);
    }

    /// <summary>Returns the forecast of a method that needs no training.</summary>
    internal double Forecast(ForecastMethod method, int step) =>
        method is ForecastMethod.SeasonalNaive ? SeasonalNaive(step) : Local.Forecast(method, step);

    /// <summary>Returns the unit of a forecast's error: the series' usual seasonal change, averaged with that in the forecast's phase.</summary>
    internal double Spread(int step)
    {
        var sum = 0.0;
        var count = 0;
        for (var cycle = 0; cycle < SpreadCycles; cycle++)
        {
            if (
                Math.Abs(InPhase(step, _season, cycle) - InPhase(step, _season, cycle + 1))
                is not double.NaN
                    and var change
            )
            {
                sum = sum + change;
                count = count + 1;
            }
        }
        return count == 0 ? _change : (_change + (sum / count)) / 2;
    }

    private static int CyclesAhead(int step, int season) => ((step - 1) / season) + 1;

    /// <summary>Returns the value at an offset of at most 0 from the origin; NaN before the series' start.</summary>
    private double At(long offset) =>
        -offset < _history.Length ? _history.Span[(int)(_history.Length - 1 + offset)] : double.NaN;

    /// <summary>Returns a known value in the phase of a step; cycle 0 is the latest.</summary>
    private double InPhase(int step, int season, int cycle) =>
        At(step - ((long)(CyclesAhead(step, season) + cycle) * season));

    private double SeasonalNaive(int step)
    {
        for (var cycle = 0; cycle <= _history.Length / _season; cycle++)
        {
            if (InPhase(step, _season, cycle) is not double.NaN and var value)
                return value;
        }
        return _last;
    }

    private double PhaseMean(int step, int season) =>
        SeriesMath.Mean([
            InPhase(step, season, 0),
            InPhase(step, season, 1),
            InPhase(step, season, 2),
            InPhase(step, season, 3),
        ]);

    private void WriteCalendar(long index, Span<float> features)
    {
        features.Clear();
        var grid = _plan.Grid!;
        if (grid.Unit is TimeUnit.Count)
        {
            features[0] = ((index % _season) + _season) % _season;
            return;
        }

        var date = TimeGrid.DateOf(grid.TimeOf(index));
        var length = grid.Length();
        features[0] = (float)date.TimeOfDay.TotalHours;
        features[1] = length < TimeGrid.Week ? (int)date.DayOfWeek : 0;

        // With fewer years, or many steps a day, a date would only identify training rows.
        if (!_plan.HasYears)
            return;
        features[2] = length is TimeGrid.Day ? date.Day : 0;
        features[3] = length is >= TimeGrid.Day and <= TimeGrid.Week ? date.DayOfYear : date.Month;
    }
}
