namespace OrleansMl.Core.Keys.Detection;

internal sealed class Scorer
{
    private const int Statistics = 5;

    private readonly TailMonitor[] _monitors = new TailMonitor[2 * Statistics];
    private readonly double[] _averages = new double[Statistics];
    private int _index;
    private double _peak;
    private int _sincePeak;

    public (double Lower, double Upper) Range(in Forecast forecast, double rate, bool isLate)
    {
        var (lower, upper) = (double.NegativeInfinity, double.PositiveInfinity);
        for (var statistic = 0; statistic < (isLate ? 1 : Statistics); statistic++)
        {
            if (Tuning.Share[statistic] == 0)
                continue;
            var (center, slope, resolution) = Line(statistic, forecast);
            var probability = rate * Tuning.Share[statistic] * Tuning.Block[statistic];
            upper = Math.Min(
                upper,
                forecast.Expected
                    + (_monitors[2 * statistic].Threshold(probability, resolution) - center) / slope
            );
            lower = Math.Max(
                lower,
                forecast.Expected
                    - (_monitors[2 * statistic + 1].Threshold(probability, resolution) + center)
                        / slope
            );
        }
        var margin = Tuning.Margin * forecast.Noise;
        return (
            Math.Min(lower, forecast.Expected - margin),
            Math.Max(upper, forecast.Expected + margin)
        );
    }

    public double Surprise(double value, in Forecast forecast, bool isLate)
    {
        var error = value - forecast.Expected;
        if (Math.Abs(error) <= Tuning.Margin * forecast.Noise && Tuning.Margin > 0)
            return 0;
        var surprise = 0.0;
        for (var statistic = 0; statistic < (isLate ? 1 : Statistics); statistic++)
        {
            if (Tuning.Share[statistic] == 0)
                continue;
            var (center, slope, resolution) = Line(statistic, forecast);
            var own = _monitors[2 * statistic + (error > 0 ? 0 : 1)]
                .Surprise(Math.Sign(error) * (center + slope * error), resolution);
            if (own > 0)
                surprise = Math.Max(
                    surprise,
                    own + Math.Log(Tuning.Share[statistic] * Tuning.Block[statistic])
                );
        }
        return surprise;
    }

    public bool Continues(double surprise) =>
        _sincePeak < Math.Min(Tuning.Refr, Tuning.RefrC * Math.Exp(Math.Min(surprise, _peak)))
        && surprise < _peak + Tuning.Escalate * Math.Max(0, _peak - Tuning.EscFrom);

    public void Learn(double value, in Forecast forecast, double surprise, bool isLate)
    {
        _sincePeak = Math.Min(_sincePeak + 1, 10_000);
        if (
            !Continues(surprise)
            && (
                surprise > _peak
                || _sincePeak >= Math.Min(Tuning.Refr, Tuning.RefrC * Math.Exp(_peak))
            )
        )
            (_peak, _sincePeak) = (surprise, 0);
        else
            _peak = Math.Max(_peak, surprise);
        if (isLate)
            return;
        var error = value - forecast.Expected;
        for (var statistic = 0; statistic < Statistics; statistic++)
        {
            if (Tuning.Share[statistic] == 0)
                continue;
            var (center, slope, _) = Line(statistic, forecast);
            var current = center + slope * error;
            var block = (int)Tuning.Block[statistic];
            _monitors[2 * statistic].Add(current, _index % block, block, Tuning.Reach[statistic]);
            _monitors[2 * statistic + 1]
                .Add(-current, _index % block, block, Tuning.Reach[statistic]);
            _averages[statistic] =
                center
                + slope
                    * Math.Clamp(
                        error,
                        -Tuning.AvgClip * forecast.Noise,
                        Tuning.AvgClip * forecast.Noise
                    );
        }
        _index = (_index + 1) % 256;
    }

    public void Start(double level) => _averages[3] = level;

    public void Write(BinaryWriter writer)
    {
        foreach (ref var monitor in _monitors.AsSpan())
            monitor.Write(writer);
        writer.WriteAll<double>(_averages);
        writer.Write(_peak);
        writer.Write(_sincePeak);
        writer.Write((byte)_index);
    }

    public void Read(BinaryReader reader)
    {
        foreach (ref var monitor in _monitors.AsSpan())
            monitor.Read(reader);
        reader.ReadAll<double>(_averages);
        (_peak, _sincePeak, _index) = (reader.ReadDouble(), reader.ReadInt32(), reader.ReadByte());
    }

    private (double Center, double Slope, double Resolution) Line(
        int statistic,
        in Forecast forecast
    )
    {
        var (rate, average) = (Tuning.Rate[statistic], _averages[statistic]);
        return statistic switch
        {
            0 => (0, 1 / forecast.Noise, Tuning.Res[0]),
            1 => (forecast.Expected, 1, Tuning.Res[1] * forecast.Noise),
            3 => (
                average + rate * (forecast.Expected - average),
                rate,
                Tuning.Res[3] * forecast.Noise
            ),
            _ => (
                average + rate * (forecast.Expected - forecast.Baseline - average),
                rate,
                Tuning.Res[statistic] * forecast.Noise
            ),
        };
    }
}
