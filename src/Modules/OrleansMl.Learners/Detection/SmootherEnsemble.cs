namespace OrleansMl.Learners.Detection;

/// <summary>
/// Forecasts the next value with a weighted ensemble of exponential smoothers: each combination of a pattern (none, daily or weekly)
/// and a smoothing rate. The weights follow the recent errors, so a pattern counts only where it helps.
/// </summary>
internal sealed class SmootherEnsemble
{
    /// <summary>The standard deviation of a normal distribution whose mean absolute deviation is 1.</summary>
    public const double StandardDeviation = 1.2533;

    private const long Hour = 3_600_000;
    private const long Day = 24 * Hour;
    private const int Speeds = 4;
    private const int Members = 3 * Speeds;

    /// <summary>The error, in units of the noise, beyond which a value is clipped before it is learned.</summary>
    private const double Outlier = 4;

    /// <summary>The number of consecutive outliers on one side that are a level shift.</summary>
    private const int ShiftLength = 8;

    private const int DaysPerWeek = 7;
    private const int DailyKnots = 48;
    private const int WeeklyKnots = 168;

    /// <summary>The fraction of the clipping limit beyond which an error counts towards a level shift.</summary>
    private const double ShiftThreshold = 0.75;

    /// <summary>The largest loss of a member for one event, in units of the clipping limit.</summary>
    private const double MaxLoss = 3;

    /// <summary>The largest error that the noise learns from, in units of the clipping limit.</summary>
    private const double MaxNoiseError = 1.5;

    /// <summary>The number of events that the initial level counts as.</summary>
    private const int StartWeight = 4;

    /// <summary>The count at which all rates have reached their minimums.</summary>
    private const int MaxCountedEvents = 1000;

    /// <summary>The long-run smoothing rate of the losses and the noise.</summary>
    private const double MinErrorRate = 0.003;

    private const double MinHourlyFactor = 0.1;
    private const double MaxHourlyFactor = 20;
    private const double MaxHourlyRate = 0.01;
    private const double HourlyMemoryDays = 5.0;
    private const double MinNoisePerStep = 0.25;
    private const double MinRelativeNoise = 1e-14;
    private const double MinNoise = 1e-30;

    /// <summary>Keeps the ratio of two losses defined if both are 0.</summary>
    private const double LossEpsilon = 1e-35;

    private readonly SeasonalProfile _daily = new(Day, DailyKnots);
    private readonly SeasonalProfile _weekly = new(DaysPerWeek * Day, WeeklyKnots);
    private readonly double[] _levels = new double[Members];
    private readonly float[] _losses = new float[Members];

    /// <summary>The factor of the noise for each hour of the day.</summary>
    private readonly float[] _hourlyNoise = new float[24];

    /// <summary>The nonzero differences between consecutive values.</summary>
    private RecentMedian _steps;
    private double _noise;
    private double _baselineNoise;
    private double _previous;
    private int _events;
    private int _sinceShift;

    /// <summary>The number of consecutive outliers; negative if they were too low.</summary>
    private int _run;

    private static ReadOnlySpan<double> Rates => [0.01, 0.08, 0.35, 0.9];

    public void Start(double level, double noise)
    {
        _daily.Start(level);
        _weekly.Start(level);
        Array.Fill(_levels, level);
        Array.Fill(_losses, (float)noise);
        Array.Fill(_hourlyNoise, 1);
        _previous = level;
        _noise = noise;
        _baselineNoise = noise;
        _sinceShift = StartWeight;
    }

    /// <param name="distance">The number of typical intervals between the time and the previous event.</param>
    public EnsembleForecast Predict(long time, double distance)
    {
        Span<double> weights = stackalloc double[Members];
        var best = Weigh(weights);
        ReadOnlySpan<double> patterns = [0, _daily.At(time), _weekly.At(time)];
        var center = _levels[best] + patterns[best / Speeds];
        var noise = Floored(_noise * _hourlyNoise[HourOf(time)], center);
        var expected = center;
        var baseline = 0.0;
        var rate = 0.0;
        var slowest = _levels[best / Speeds * Speeds] + patterns[best / Speeds];
        for (var member = 0; member < Members; member++)
        {
            var pattern = patterns[member / Speeds];
            // Losses are clipped, so a member with some weight can still be far off.
            expected +=
                weights[member]
                * Math.Clamp(_levels[member] + pattern - center, -Outlier * noise, Outlier * noise);
            baseline += weights[member] * (_levels[member / Speeds * Speeds] + pattern - slowest);
            rate += weights[member] * Rates[member % Speeds];
        }

        // A level that needs fast smoothing moves further during a gap, like a random walk.
        var widening =
            distance <= 1
                ? 1
                : Math.Min(
                    Math.Sqrt(1 + rate * rate * (distance - 1)),
                    Math.Max(1, 2 * _baselineNoise / noise)
                );
        return new(
            expected,
            slowest + baseline,
            noise * widening,
            widening,
            patterns[1],
            patterns[2]
        );
    }

    public DetectorParts Explain(long time, in EnsembleForecast forecast)
    {
        Span<double> weights = stackalloc double[Members];
        Weigh(weights);
        var dailyWeight = 0.0;
        var weeklyWeight = 0.0;
        var sameTimeOfDay = 0.0;
        for (var speed = 0; speed < Speeds; speed++)
        {
            dailyWeight += weights[Speeds + speed];
            weeklyWeight += weights[2 * Speeds + speed];
        }
        // The weekly profile contains the daily pattern, which is its mean over the days.
        for (var day = 0; day < DaysPerWeek; day++)
            sameTimeOfDay += _weekly.At(time % Day + day * Day) / DaysPerWeek;
        var daily =
            dailyWeight * (forecast.Daily - _daily.Mean())
            + weeklyWeight * (sameTimeOfDay - _weekly.Mean());
        var weekly = weeklyWeight * (forecast.Weekly - sameTimeOfDay);
        return new(
            forecast.Expected - daily - weekly,
            daily,
            weekly,
            StandardDeviation * forecast.Noise
        );
    }

    /// <summary>Makes the patterns predict a value at its time.</summary>
    public void Adopt(long time, double value, double interval)
    {
        _daily.Move(time, value - _levels[Speeds + 1] - _daily.At(time), interval);
        _weekly.Move(time, value - _levels[2 * Speeds + 1] - _weekly.At(time), interval);
    }

    /// <summary>Learns a late event, which is evidence of the patterns but not of the current level.</summary>
    public void LearnLate(long time, double value, in EnsembleForecast forecast, double interval)
    {
        var limit = Outlier * forecast.Noise;
        LearnPatterns(
            time,
            Math.Clamp(value, forecast.Expected - limit, forecast.Expected + limit),
            0,
            interval
        );
    }

    /// <param name="elapsed">The milliseconds since the previous event.</param>
    /// <param name="interval">The typical milliseconds between events.</param>
    public void Learn(
        long time,
        double value,
        in EnsembleForecast forecast,
        double elapsed,
        double interval,
        bool isOutlier = false
    )
    {
        var error = value - forecast.Expected;
        var limit = Outlier * forecast.Noise;
        var clipped = forecast.Expected + Math.Clamp(error, -limit, limit);
        var side = Math.Abs(error) > ShiftThreshold * limit ? Math.Sign(error) : 0;
        _run = side * _run > 0 ? _run + side : side;
        var isShift = Math.Abs(_run) >= ShiftLength;
        if (isShift)
        {
            _run = 0;
            _sinceShift = 0;
        }
        _events = Math.Min(_events + 1, MaxCountedEvents);
        _sinceShift = Math.Min(_sinceShift + 1, MaxCountedEvents);

        ReadOnlySpan<double> patterns = [0, forecast.Daily, forecast.Weekly];
        var errorRate = Math.Max(MinErrorRate, 2.0 / (_events + 2 * StartWeight));
        var startRate = 1.0 / (_events + StartWeight);
        var shiftRate = 1.0 / _sinceShift;
        for (var member = 0; member < Members; member++)
        {
            var predicted = _levels[member] + patterns[member / Speeds];
            var loss = Math.Min(Math.Abs(value - predicted), MaxLoss * limit);
            _losses[member] += (float)(errorRate * (loss - _losses[member]));
            // The slowest members do not jump at a shift: they remain the baseline from which it departs.
            var rate = Math.Max(
                Rates[member % Speeds],
                member % Speeds == 0 ? startRate : shiftRate
            );
            _levels[member] += rate * ((isShift ? value : clipped) - predicted);
        }

        var size = Math.Min(Math.Abs(error), MaxNoiseError * limit) / forecast.Widening;
        ref var hourly = ref _hourlyNoise[HourOf(time)];
        var ratio = Math.Clamp(
            size / Floored(_noise, forecast.Expected),
            MinHourlyFactor,
            MaxHourlyFactor
        );
        hourly += (float)(
            Math.Min(MaxHourlyRate, interval / (HourlyMemoryDays * Hour)) * (ratio - hourly)
        );

        _noise += errorRate * (size - _noise);
        _baselineNoise += errorRate * (Math.Abs(clipped - forecast.Baseline) - _baselineNoise);
        if (value != _previous)
            _steps.Add((float)Math.Abs(value - _previous));
        _previous = value;

        // Consecutive outliers may be an edge of a pattern that is not known yet.
        LearnPatterns(
            time,
            isShift || (Math.Abs(_run) > 1 && !isOutlier) ? value : clipped,
            elapsed,
            interval
        );
    }

    public void Write(BinaryWriter writer)
    {
        _daily.Write(writer);
        _weekly.Write(writer);
        _steps.Write(writer);
        writer.WriteAll<double>(_levels);
        writer.WriteAll<float>(_losses);
        writer.WriteAll<float>(_hourlyNoise);
        writer.WriteAll<double>([_noise, _baselineNoise, _previous]);
        writer.WriteAll<int>([_events, _sinceShift, _run]);
    }

    public void Read(BinaryReader reader)
    {
        _daily.Read(reader);
        _weekly.Read(reader);
        _steps.Read(reader);
        reader.ReadAll<double>(_levels);
        reader.ReadAll<float>(_losses);
        reader.ReadAll<float>(_hourlyNoise);
        _noise = reader.ReadDouble();
        _baselineNoise = reader.ReadDouble();
        _previous = reader.ReadDouble();
        _events = reader.ReadInt32();
        _sinceShift = reader.ReadInt32();
        _run = reader.ReadInt32();
    }

    private static int HourOf(long time) => (int)((time % Day + Day) % Day / Hour);

    private void LearnPatterns(long time, double value, double elapsed, double interval)
    {
        var noise = Floored(_noise, value);
        _daily.Learn(time, value, elapsed, interval, noise);
        _weekly.Learn(time, value, elapsed, interval, noise);
    }

    /// <summary>Keeps the noise above rounding errors and, for counts that are mostly constant, near the size of a usual step.</summary>
    /// <remarks>Up to four steps can be two outliers in a constant series.</remarks>
    private double Floored(double noise, double level) =>
        Math.Max(
            Math.Max(noise, _steps.Count > 4 ? MinNoisePerStep * _steps.Value : 0),
            MinRelativeNoise * Math.Abs(level) + MinNoise
        );

    /// <summary>Computes the members' weights, which add up to 1, and returns the best member.</summary>
    private int Weigh(Span<double> weights)
    {
        var best = 0;
        for (var member = 1; member < Members; member++)
            best = _losses[member] < _losses[best] ? member : best;
        var sum = 0.0;
        for (var member = 0; member < Members; member++)
        {
            // The 16th power halves the weight for every 4% of additional loss.
            var weight = (_losses[best] + LossEpsilon) / (_losses[member] + LossEpsilon);
            for (var squarings = 0; squarings < 4; squarings++)
                weight *= weight;
            weights[member] = weight;
            sum += weight;
        }
        foreach (ref var weight in weights)
            weight /= sum;
        return best;
    }
}
