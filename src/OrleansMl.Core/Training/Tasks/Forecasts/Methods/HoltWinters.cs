namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>Smooths a series' level, damped trend and season. The rates minimize the absolute errors of one and of several steps.</summary>
internal sealed class HoltWinters
{
    private const int FirstCycles = 3;
    private const int MinFirstValues = 10;
    private const int MaxFittedStep = 6;

    /// <summary>Seasonal factors are unstable if a value is below this fraction of the mean.</summary>
    private const double MinFactor = 0.05;

    private static readonly (double Min, double Start, double Max) LevelRate = (0.02, 0.3, 1);
    private static readonly (double Min, double Start, double Max) TrendRate = (0, 0.05, 0.1);
    private static readonly (double Min, double Start, double Max) SeasonRate = (0.15, 0.2, 0.7);
    private static readonly (double Min, double Start, double Max) Damping = (0.85, 0.98, 0.999);

    private readonly double[] _values;
    private readonly double[] _firstSeason;
    private readonly double[] _season;
    private readonly double _firstLevel;
    private readonly double _firstTrend;
    private readonly bool _hasFactors;
    private readonly int _fittedStep;
    private double _level;
    private double _trend;
    private double _damping;

    /// <param name="values">Values without gaps; at least two periods.</param>
    public HoltWinters(double[] values, int period, int horizon)
    {
        _values = values;
        _hasFactors = values.Min() > MinFactor * Math.Abs(values.Average());
        _fittedStep = Math.Min(horizon, MaxFittedStep);
        _season = new double[period];

        var first = values[
            ..Math.Min(values.Length, Math.Max(MinFirstValues, FirstCycles * period))
        ];
        var indices = new SeasonalIndices(first, period, int.MaxValue);
        var mean = first.Average();
        _firstSeason =
        [
            .. Enumerable
                .Range(0, period)
                .Select(phase => Remove(indices.Apply(mean, phase), mean)),
        ];

        var adjusted = indices.Remove(first)[..Math.Max(MinFirstValues, 2 * period)];
        _firstTrend = Smoothing.Slope(adjusted);
        _firstLevel = adjusted.Average() - (_firstTrend * (adjusted.Length + 1) / 2);

        Filter(
            CompassSearch.Minimize(
                Filter,
                LevelRate,
                TrendRate,
                period > 1 ? SeasonRate : default,
                Damping
            )
        );
    }

    public double Forecast(int step) =>
        Apply(
            _level + (_trend * SumDamping(step)),
            _season[(_values.Length - 1 + step) % _season.Length]
        );

    private double SumDamping(int steps) =>
        _damping * (1 - Math.Pow(_damping, steps)) / (1 - _damping);

    private double Apply(double value, double season) =>
        _hasFactors ? value * season : value + season;

    private double Remove(double value, double part) => _hasFactors ? value / part : value - part;

    /// <summary>Sets the state to that after the last value, and returns the loss.</summary>
    /// <param name="rates">The rates of the level, the trend and the season, and the damping.</param>
    private double Filter(double[] rates)
    {
        _firstSeason.CopyTo(_season, 0);
        _level = _firstLevel;
        _trend = _firstTrend;
        _damping = rates[3];

        var reach = SumDamping(_fittedStep);
        var near = 0.0;
        var far = 0.0;
        for (var i = 0; i < _values.Length; i++)
        {
            var later = i + _fittedStep - 1;
            if (later < _values.Length)
                far += Math.Abs(
                    _values[later]
                        - Apply(_level + (reach * _trend), _season[later % _season.Length])
                );

            ref var season = ref _season[i % _season.Length];
            _trend *= _damping;
            _level += _trend;
            near += Math.Abs(_values[i] - Apply(_level, season));

            var change = rates[0] * (Remove(_values[i], season) - _level);
            _level += change;
            _trend += rates[1] * change;
            season += rates[2] * (Remove(_values[i], _level) - season);
        }
        return near * far;
    }
}
