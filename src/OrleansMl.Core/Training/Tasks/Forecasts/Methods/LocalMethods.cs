namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>Fits the statistical methods to one series' history, each on first use. Not thread-safe.</summary>
internal sealed class LocalMethods
{
    private const int MaxValues = 2_000;

    // The methods that search for parameters pass over the values hundreds of times, so they read fewer.
    private const int SearchedValues = 240;
    private const int SearchedCycles = 6;

    /// <summary>With fewer values, the Theta method stands in for those methods.</summary>
    private const int MinSearchedValues = 12;

    private readonly double[] _values;
    private readonly int _period;
    private readonly int _gap;
    private readonly int _steps;

    /// <param name="history">The values up to the origin, of which at least one is not a gap.</param>
    /// <param name="seasons">The periods, the shorter first.</param>
    public LocalMethods(ReadOnlySpan<double> history, IReadOnlyList<int> seasons, int horizon)
    {
        var end = SeriesMath.LastObserved(history) + 1;
        _gap = history.Length - end;
        _steps = _gap + horizon;
        _values = FillGaps(
            history[Math.Max(0, end - Math.Max(MaxValues, 4 * seasons[^1]))..end],
            seasons[0]
        );
        _period = seasons.LastOrDefault(
            season => 3 * season <= _values.Length,
            2 * seasons[0] <= _values.Length ? seasons[0] : 1
        );
    }

    private double[] Recent =>
        field ??= _values[
            ^Math.Min(_values.Length, Math.Max(SearchedValues, SearchedCycles * _period))..
        ];

    private Smoothing Smoothing => field ??= new(_values, _period);

    private HoltWinters HoltWinters => field ??= new(Recent, _period, _steps - _gap);

    private double[] Trending => field ??= Arima.Forecast(Recent, _period, _steps);

    private double[] Stationary => field ??= Arima.ForecastStationary(Recent, _period, _steps);

    /// <summary>Forecasts the value some steps after the origin.</summary>
    public double Forecast(ForecastMethod method, int step)
    {
        step += _gap;
        var forecast = method switch
        {
            ForecastMethod.ExponentialSmoothing => Smoothing.Smoothed(step),
            ForecastMethod.Theta => Smoothing.Theta(step),
            _ when _values.Length < MinSearchedValues || _gap > _values.Length => Smoothing.Theta(
                step
            ),
            ForecastMethod.HoltWinters => HoltWinters.Forecast(step),
            ForecastMethod.Arima => Trending[step - 1],
            ForecastMethod.Arma => Stationary[step - 1],
            _ => throw new ArgumentOutOfRangeException(
                nameof(method),
                method,
                "This method needs training."
            ),
        };
        return double.IsFinite(forecast) ? forecast : Smoothing.Theta(step);
    }

    /// <summary>Copies the values from the first observation on. A gap gets the value of one season earlier, or else the previous one.</summary>
    private static double[] FillGaps(ReadOnlySpan<double> history, int season)
    {
        var first = 0;
        while (double.IsNaN(history[first]))
            first++;

        var values = history[first..].ToArray();
        for (var i = 1; i < values.Length; i++)
        {
            if (double.IsNaN(values[i]))
                values[i] = values[i >= season ? i - season : i - 1];
        }
        return values;
    }
}
