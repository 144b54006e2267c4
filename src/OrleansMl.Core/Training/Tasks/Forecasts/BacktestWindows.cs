using OrleansMl.Contracts;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Divides each series into the values that are fitted, the backtest windows at their end, and the test rows after them.</summary>
public sealed class BacktestWindows
{
    /// <summary>More windows than this, over all series, hardly steady the weights.</summary>
    private const int WantedWindows = 200;

    private const double MaxFraction = 0.3;
    private const int MaxPoints = 1_000_000;
    private const int MinPerSeries = 3;
    private const int MaxPerSeries = 20;

    private readonly ForecastPlan _plan;
    private readonly IReadOnlyList<(TimeSeries Series, int Length)> _series;

    /// <summary>Chooses the windows.</summary>
    /// <param name="plan">The trained plan.</param>
    /// <param name="series">Each series, with the number of its values before the test rows.</param>
    /// <exception cref="InvalidInputException">No series is long enough for a backtest.</exception>
    public BacktestWindows(ForecastPlan plan, IReadOnlyList<(TimeSeries Series, int Length)> series)
    {
        _plan = plan;
        _series = series;
        var median = OrderStatistics.Median([.. series.Select(each => (double)each.Length)]);
        var affordable =
            Math.Min(MaxFraction * median, (double)MaxPoints / series.Count) / plan.Horizon;
        Count = plan.Backtests
            ?? Math.Max(
                1,
                Math.Min(
                    (int)affordable,
                    Math.Clamp(WantedWindows / series.Count, MinPerSeries, MaxPerSeries)
                )
            );

        var stride = (int)Math.Ceiling((double)series.Count * Count * plan.Horizon / MaxPoints);
        Origins = [.. series.Where((_, i) => i % stride == 0).SelectMany(OriginsOf)];
        if (Origins.Count == 0)
            throw new InvalidInputException(
                $"A backtest of {Plurals.Count(plan.Horizon, "step")} needs a series with at least {plan.Horizon + MinHistory} values, but the longest has {series.Max(each => each.Length):N0}. Shorten the horizon, or add history."
            );
    }

    /// <summary>The number of windows of a series that is long enough.</summary>
    public int Count { get; }

    /// <summary>The origins of all windows. Those of one series are adjacent, the latest first.</summary>
    public IReadOnlyList<ForecastOrigin> Origins { get; }

    /// <summary>The values that a series needs before it is scored or trained on.</summary>
    public int MinHistory => _plan.MinHistory();

    /// <summary>Returns each series with the number of its values before all windows.</summary>
    public IReadOnlyList<(TimeSeries Series, int Length)> Before() =>
        [
            .. _series.Select(each =>
                (each.Series, Math.Max(0, each.Length - (Count * _plan.Horizon)))
            ),
        ];

    /// <summary>Describes how much of each series is fitted.</summary>
    public IEnumerable<SeriesFit> ToFits()
    {
        var latest = Origins
            .DistinctBy(origin => origin.Series.Key)
            .ToDictionary(origin => origin.Series.Key);
        foreach (var (series, length) in _series)
        {
            var end = series.First + length - 1;
            var origin = latest.GetValueOrDefault(series.Key);
            yield return new(
                SeriesTable.HashOf(series.Key),
                end,
                BacktestStart: end - ((long)Count * _plan.Horizon),
                Windows: origin is null ? 0 : Count,
                Fold: Count > 1 ? 0 : origin?.Fold ?? 0
            );
        }
    }

    /// <summary>Returns origins that cover the test rows, a horizon apart.</summary>
    public IReadOnlyList<ForecastOrigin> TestOrigins()
    {
        List<ForecastOrigin> origins = [];
        foreach (var (series, length) in _series)
        {
            for (
                var position = Math.Max(length, MinHistory) - 1;
                position < series.Values.Length - 1;
                position += _plan.Horizon
            )
                origins.Add(
                    new(
                        series,
                        position,
                        Math.Min(position + 1 + _plan.Horizon, series.Values.Length),
                        Fold: 0
                    )
                );
        }
        return origins;
    }

    private IEnumerable<ForecastOrigin> OriginsOf(
        (TimeSeries Series, int Length) each,
        int number
    ) =>
        Enumerable
            .Range(0, Count)
            .Select(window =>
                (
                    Fold: (Count > 1 ? window : number) % 2,
                    End: each.Length - (window * _plan.Horizon)
                )
            )
            .Where(window => window.End - _plan.Horizon >= MinHistory)
            .Select(window => new ForecastOrigin(
                each.Series,
                window.End - _plan.Horizon - 1,
                window.End,
                window.Fold
            ))
            .Where(origin => origin.Steps().Any());
}
