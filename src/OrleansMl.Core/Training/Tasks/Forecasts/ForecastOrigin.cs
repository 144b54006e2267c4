using OrleansMl.Core.Training.Tasks.Forecasts.Effects;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>A point of a series from which a backtest forecasts.</summary>
/// <param name="Position">The position of the last known value.</param>
/// <param name="End">The position after the last value that may be scored.</param>
/// <param name="Fold">0 or 1. The weights and intervals that score an origin are fitted on the other fold.</param>
public sealed record ForecastOrigin(TimeSeries Series, int Position, int End, int Fold)
{
    /// <summary>Returns the steps after the origin that have a value to score.</summary>
    public IEnumerable<int> Steps() =>
        Enumerable
            .Range(1, End - Position - 1)
            .Where(step => !double.IsNaN(Series.Values[Position + step]));

    /// <summary>Returns the series as it is known at the origin.</summary>
    public AdjustedSeries Adjust(ForecastPlan plan) => new(plan, Series, Series.First + Position);
}
