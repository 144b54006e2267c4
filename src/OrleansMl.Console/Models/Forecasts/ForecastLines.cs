using OrleansMl.Console.Charts;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts;

namespace OrleansMl.Console.Models.Forecasts;

/// <summary>The curves of one series. Positions count the steps after its last observation.</summary>
internal sealed class ForecastLines(
    ForecastPlan plan,
    TimeGrid grid,
    TimeSeries series,
    SeriesForecast forecast
)
{
    private const int MinHistory = 14;
    private const int MaxHistory = 1_000;
    private const int ShownHorizons = 2;
    private const int ShownYears = 2;
    private const int MinOverview = 120;
    private const int BusinessDaysPerYear = 52 * 5;
    private const int HistoryStyle = 0;
    private const int BacktestStyle = 1;
    private const int ForecastStyle = 2;
    private const int LastYearStyle = 3;

    /// <summary>Whole weeks, so that the weekdays of two years line up.</summary>
    private const long Year = 52 * 7 * TimeSpan.MicrosecondsPerDay;

    /// <summary>Returns the forecast with the latest steps, and with last year's values, which readers check it against.</summary>
    public IReadOnlyList<ChartSeries> CloseUp(BacktestPoint[] backtest)
    {
        var first = 1 - Math.Clamp(ShownHorizons * plan.Horizon, MinHistory, MaxHistory);
        var replayed = backtest
            .Select(point => new ChartPoint(point.Index - series.Last, point.Forecast))
            .Where(point => point.X >= first);
        var year = CountStepsOfYear();
        ChartSeries[] lines =
        [
            new("history", Observed(first, lag: 0)) { Style = HistoryStyle },
            new("backtest", [.. replayed]) { Style = BacktestStyle },
            new("last year", year > 1 ? Observed(first: 1, year) : []) { Style = LastYearStyle },
            Forecast(),
            new($"{100 * plan.Interval:0.#}% interval", Predicted(point => point.Lower))
            {
                Upper = Predicted(point => point.Upper),
                Style = ForecastStyle,
            },
        ];
        return Array.FindAll(lines, line => line.Points.Count > 0);
    }

    public IReadOnlyList<ChartSeries> Overview()
    {
        var year = CountStepsOfYear();
        var steps =
            year == 0
                ? MaxHistory
                : Math.Clamp((ShownYears * year) + plan.Horizon, MinOverview, MaxHistory);
        return [new("history", Observed(1 - steps, lag: 0)) { Style = HistoryStyle }, Forecast()];
    }

    private ChartSeries Forecast() =>
        new("forecast", Predicted(point => point.Value)) { Style = ForecastStyle };

    private ChartPoint[] Predicted(Func<ForecastPoint, double> value) =>
        [.. forecast.Points.Select((point, i) => new ChartPoint(i + 1, value(point)))];

    /// <summary>Returns the values that were observed <paramref name="lag"/> steps before each position.</summary>
    private List<ChartPoint> Observed(long first, long lag)
    {
        List<ChartPoint> points = [];
        for (var position = first; position <= Math.Min(lag, plan.Horizon); position++)
        {
            var index = series.Values.Length - 1 + position - lag;
            if (index >= 0 && double.IsFinite(series.Values[index]))
                points.Add(new(position, series.Values[index]));
        }
        return points;
    }

    /// <summary>Returns 0 if the times are not dates.</summary>
    private long CountStepsOfYear()
    {
        if (grid.Unit is TimeUnit.BusinessDay)
            return BusinessDaysPerYear;

        var steps = (long)grid.StepsPerYear();
        if (steps == 0)
            return 0;

        var span = grid.TimeOf(series.Last) - grid.TimeOf(series.Last - steps);
        return (long)Math.Round((double)steps * Year / span);
    }
}
