using OrleansMl.Core.Training.Tasks.Forecasts.Methods;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>
/// A series up to an origin, without the effects of the known columns and of the date. Every method forecasts these values, and the
/// effects are restored afterward, so no method can dilute them. Nothing here depends on a target after the origin. Not thread-safe.
/// </summary>
public sealed class AdjustedSeries
{
    /// <summary>Intermittency is judged on this many of the last values, or on two of the longest season.</summary>
    private const int RecentValues = 200;

    private readonly ForecastPlan _plan;
    private readonly long _first;
    private readonly YearlySeason? _year;
    private readonly double? _demandSize;
    private readonly Lazy<EmpiricalQuantiles?>? _quantiles;

    /// <param name="origin">The grid index of the last value that may be read.</param>
    public AdjustedSeries(ForecastPlan plan, TimeSeries series, long origin)
    {
        _plan = plan;
        _first = series.First;
        Values = series.Until(origin);
        if (!plan.AdjustsSeries)
            return;

        var observed = Values.Span[..(SeriesMath.LastObserved(Values.Span) + 1)];
        var recent = observed[
            Math.Max(0, observed.Length - Math.Max(RecentValues, 2 * plan.Seasons[^1]))..
        ];
        if (SeriesMath.IsIntermittent(recent))
            _demandSize = SeriesMath.MeanSize(recent.ToArray());

        var min = SeriesMath.Range(observed).Min;
        if (min >= 0 || IsIntermittent)
            Floor = Math.Min(0, min);

        var history = Values;
        if (plan.HasEmpiricalIntervals && double.IsFinite(Floor))
            _quantiles = new(() => EmpiricalQuantiles.Fit(plan, history.Span, Values.Span));

        if (plan.Priors is { } priors)
        {
            Known = new(plan, priors, series, observed.Length);
            Values = Known.Remove(Values.Span);
        }

        _year = plan.HasYearlySeason
            ? YearlySeason.Find(plan, Values.Span[..observed.Length], _first)
            : null;
        if (_year is not null)
            Values = _year.Remove(Values.Span, _first);
    }

    public ReadOnlyMemory<double> Values { get; }

    /// <summary>The lowest forecast: 0 if the series has no negative value.</summary>
    public double Floor { get; } = double.NegativeInfinity;

    /// <summary>Whether so many recent values are 0 that the forecast is their mean instead of their median.</summary>
    public bool IsIntermittent => _demandSize is not null;

    /// <summary>The window at the origin.</summary>
    public SeriesWindow Window => field ??= WindowAt(Values.Length - 1);

    internal bool HasYearlySeason => _year is not null;

    internal KnownEffects? Known { get; }

    /// <summary>Returns the window at an earlier position, for training.</summary>
    public SeriesWindow WindowAt(int position) =>
        new(_plan, Values[..(position + 1)], _first + position) { DemandSize = _demandSize };

    /// <summary>Returns the effect of the known columns in one of the series' rows.</summary>
    public double EffectAt(int position) => Known?.At(position) ?? 0;

    /// <summary>Returns all effects in one of the series' rows.</summary>
    public Adjustment At(int position) => YearAt(_first + position).Then(KnownAt(position));

    internal Adjustment KnownAt(int position) =>
        Known?.Link.ToAdjustment(Known.At(position)) ?? Adjustment.None;

    /// <summary>Returns the interval of a step that is often 0, before the effect of the known columns; null for another step.</summary>
    internal EmpiricalInterval? FindInterval(int step) =>
        _quantiles?.Value?.At(step)?.Widen(YearAt(_first + Values.Length - 1 + step));

    internal Adjustment YearAt(long index) => _year?.At(index) ?? Adjustment.None;
}
