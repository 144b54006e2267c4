namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>Forecasts with ARIMA models of fixed orders. Averaging them is steadier and far cheaper than searching for an order.</summary>
internal static class Arima
{
    /// <summary>Growth on the logarithmic scale is not continued beyond this multiple of the largest value.</summary>
    private const double MaxGrowth = 3;

    /// <summary>Averages ARIMA(2,1,1)(0,1,1), whose trend adapts, and ARIMA(2,0,1)(0,1,1) with a constant drift.</summary>
    /// <param name="values">Values without gaps; at least two periods. Their logarithms are modeled if that is more likely.</param>
    public static double[] Forecast(double[] values, int period, int steps)
    {
        var plain = FitChanges(values);
        if (values.Min() <= 0)
            return Average(values, plain);

        var logs = Array.ConvertAll(values, Math.Log);
        var relative = FitChanges(logs);
        var limit = MaxGrowth * values.Max();
        return relative.Loss + logs.Skip(period + 1).Sum() < plain.Loss
            ? Array.ConvertAll(Average(logs, relative), log => Math.Min(limit, Math.Exp(log)))
            : Average(values, plain);

        Arma FitChanges(double[] series) =>
            new(Difference(Difference(series, period), 1), period, steps);

        double[] Average(double[] series, Arma changes)
        {
            var growth = Difference(series, period);
            var adaptive = Integrate(growth, changes.Forecasts, 1);
            var steady = ForecastAroundMean(growth, period, steps);
            return Integrate(
                series,
                [.. adaptive.Zip(steady, (one, other) => (one + other) / 2)],
                period
            );
        }
    }

    /// <summary>Forecasts the seasonally adjusted values with ARMA(2,1).</summary>
    public static double[] ForecastStationary(double[] values, int period, int steps)
    {
        var indices = new SeasonalIndices(values, period, int.MaxValue);
        return
        [
            .. ForecastAroundMean(indices.Remove(values), period: 0, steps)
                .Select((value, i) => indices.Apply(value, values.Length + i)),
        ];
    }

    private static double[] ForecastAroundMean(double[] values, int period, int steps)
    {
        var mean = values.Average();
        var model = new Arma(Array.ConvertAll(values, value => value - mean), period, steps);
        return Array.ConvertAll(model.Forecasts, value => value + mean);
    }

    private static double[] Difference(double[] values, int lag) =>
        [.. values.Skip(lag).Zip(values, (later, earlier) => later - earlier)];

    private static double[] Integrate(double[] past, double[] differences, int lag)
    {
        var values = new double[differences.Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = differences[i] + (i < lag ? past[^(lag - i)] : values[i - lag]);
        return values;
    }
}
