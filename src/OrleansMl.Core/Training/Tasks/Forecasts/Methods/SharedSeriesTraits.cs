namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>What a plan without <see cref="ForecastPlan.AdjustsSeries"/> must decide for all series, because its input has no place for it.</summary>
/// <param name="Floor">The lowest forecast.</param>
public sealed record SharedSeriesTraits(double Floor, bool IsIntermittent)
{
    public static SharedSeriesTraits Of(
        ForecastPlan plan,
        IReadOnlyList<(TimeSeries Series, int Length)> series
    )
    {
        if (plan.AdjustsSeries)
            return new(double.NegativeInfinity, IsIntermittent: false);

        double[] values = [.. series.SelectMany(each => each.Series.Values.Take(each.Length))];
        return new(
            SeriesMath.Range(values).Min < 0 ? double.NegativeInfinity : 0,
            SeriesMath.IsIntermittent(values)
        );
    }
}
