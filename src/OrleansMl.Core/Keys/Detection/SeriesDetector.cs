namespace OrleansMl.Core.Keys.Detection;

/// <summary>
/// Detects anomalies in the values of one key, without labels. The state depends only on the sequence of events,
/// not on the false alarm rate. Not thread-safe.
/// </summary>
public sealed class SeriesDetector
{
    /// <summary>The number of events that a key learns before it can raise an alarm.</summary>
    public const int WarmUpEvents = 64;

    private const byte Format = 1;

    /// <summary>The first events are only stored. That keeps rare keys small, and their median starts the model robustly.</summary>
    private const int StoredEvents = 16;

    /// <summary>Larger magnitudes are clamped, because parts of the state have single precision.</summary>
    private const double LargestValue = 1e30;

    /// <summary>The number of consecutive late events after which the previous event time is taken to be wrong.</summary>
    private const int LateLimit = 8;

    private (long Time, double Value)[] _stored = [];
    private Forecaster? _forecaster;
    private Scorer? _scorer;
    private RecentMedian _intervals;

    /// <summary>The time of the last event that was not late.</summary>
    private long _clock;
    private int _lateRun;

    public long Events { get; private set; }

    private bool IsWarmingUp => Events < WarmUpEvents || !_scorer!.HasTails;

    private double Interval => _intervals.Count == 0 ? 60_000 : _intervals.Value;

    /// <summary>Scores an event and then learns it.</summary>
    /// <param name="value">A finite number. Magnitudes above 1e30 count as 1e30.</param>
    /// <param name="falseAlarmRate">The fraction of normal events that may raise an alarm. It is calibrated from 0.001 to 0.05, and roughly down to 0.0001.</param>
    /// <exception cref="ArgumentOutOfRangeException">The rate is not above 0 and below 1.</exception>
    public Verdict Observe(long unixMilliseconds, double value, double falseAlarmRate)
    {
        if (!IsWarmingUp)
            _scorer!.Prepare(falseAlarmRate);
        var verdict = Assess(
            unixMilliseconds,
            value,
            falseAlarmRate,
            out var forecast,
            out var raw
        );
        value = Math.Clamp(value, -LargestValue, LargestValue);
        var isLate = IsLate(unixMilliseconds);
        var elapsed = Events == 0 ? 0 : Math.Max(0, (double)unixMilliseconds - _clock);
        if (_forecaster is null)
            Store(unixMilliseconds, value);
        else
        {
            _scorer!.Learn(value, forecast, raw, isLate);
            if (isLate)
                _forecaster.LearnLate(unixMilliseconds, value, forecast, Interval);
            else
                _forecaster.Learn(unixMilliseconds, value, forecast, elapsed, Interval);
        }

        if (elapsed > 0)
            _intervals.Add((float)elapsed);
        _lateRun = Events > 0 && unixMilliseconds < _clock ? _lateRun + 1 : 0;
        // Otherwise, one timestamp in the far future would make all further events late.
        if (_lateRun is 0 or LateLimit)
            (_clock, _lateRun) = (unixMilliseconds, 0);
        if (++Events == StoredEvents)
            StartModel();
        return verdict;
    }

    /// <summary>Returns the verdict that <see cref="Observe"/> would, without learning. Without a value, the score is 0.</summary>
    public Verdict Score(long unixMilliseconds, double? value, double falseAlarmRate) =>
        Assess(unixMilliseconds, value, falseAlarmRate, out _, out _);

    public DetectorParts Explain(long unixMilliseconds)
    {
        if (_forecaster is not null)
            return _forecaster.Explain(unixMilliseconds, Distance(unixMilliseconds));
        var (median, noise) = Summarize();
        return new(median, 0, 0, Forecaster.StandardDeviation * noise);
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write(Format);
        writer.Write7BitEncodedInt64(Events);
        writer.Write(_clock);
        writer.Write((byte)_lateRun);
        _intervals.Write(writer);
        _forecaster?.Write(writer);
        _scorer?.Write(writer);
        for (var index = 0; _forecaster is null && index < Events; index++)
        {
            writer.Write(_stored[index].Time);
            writer.Write(_stored[index].Value);
        }
    }

    /// <exception cref="InvalidDataException">The format is unknown, or a count is out of range.</exception>
    /// <exception cref="EndOfStreamException">The state is truncated.</exception>
    public static SeriesDetector Read(BinaryReader reader)
    {
        var format = reader.ReadByte();
        if (format != Format)
            throw new InvalidDataException(
                $"The state of the anomaly detector has the unknown format {format}."
            );
        var detector = new SeriesDetector
        {
            Events = reader.Read7BitEncodedInt64(),
            _clock = reader.ReadInt64(),
            _lateRun = reader.ReadAtMost(LateLimit - 1),
        };
        if (detector.Events < 0)
            throw new InvalidDataException("The state of the anomaly detector is corrupt.");
        detector._intervals.Read(reader);
        if (detector.Events >= StoredEvents)
        {
            (detector._forecaster = new()).Read(reader);
            (detector._scorer = new()).Read(reader);
            return detector;
        }
        detector._stored = new (long, double)[detector.Events];
        foreach (ref var stored in detector._stored.AsSpan())
            stored = (reader.ReadInt64(), reader.ReadDouble());
        return detector;
    }

    private Verdict Assess(
        long time,
        double? observed,
        double falseAlarmRate,
        out Forecast forecast,
        out double? raw
    )
    {
        if (falseAlarmRate is not (> 0 and < 1))
            throw new ArgumentOutOfRangeException(
                nameof(falseAlarmRate),
                falseAlarmRate,
                "The false alarm rate must be above 0 and below 1."
            );
        (forecast, raw) = (default, null);
        if (_forecaster is null)
        {
            var (median, noise) = Summarize();
            return WarmingUp(median, noise, falseAlarmRate);
        }
        forecast = _forecaster.Predict(time, Distance(time));
        if (IsWarmingUp)
            return WarmingUp(forecast.Expected, forecast.Noise, falseAlarmRate);

        var isLate = IsLate(time);
        var (lower, upper) = _scorer!.Range(forecast, falseAlarmRate, isLate);
        var value = Math.Clamp(observed ?? forecast.Expected, -LargestValue, LargestValue);
        raw = _scorer.RawSurprise(value, forecast, isLate);
        var surprise = _scorer.Surprise(raw.Value);
        return new(
            surprise / (surprise + Math.Log(1000)),
            forecast.Expected,
            lower,
            upper,
            IsAnomaly: surprise > 0 && (value < lower || value > upper),
            IsWarmingUp: false
        );
    }

    /// <summary>Returns a range from a tail bound of the normal distribution, because the key's own tails are not known yet.</summary>
    private static Verdict WarmingUp(double expected, double noise, double rate)
    {
        var width = Forecaster.StandardDeviation * noise * Math.Sqrt(-2 * Math.Log(rate));
        return new(
            0,
            expected,
            expected - width,
            expected + width,
            IsAnomaly: false,
            IsWarmingUp: true
        );
    }

    private bool IsLate(long time) => (double)_clock - time > Interval;

    private double Distance(long time) => Math.Abs((double)time - _clock) / Interval;

    private void Store(long time, double value)
    {
        if (Events == _stored.Length)
            Array.Resize(ref _stored, Math.Clamp(2 * _stored.Length, 2, StoredEvents));
        _stored[Events] = (time, value);
    }

    /// <summary>Returns the median of the stored values, and a robust estimate of their mean absolute deviation.</summary>
    private (double Median, double Noise) Summarize()
    {
        if (Events == 0)
            return (0, 0);
        Span<double> values = stackalloc double[(int)Events];
        for (var index = 0; index < values.Length; index++)
            values[index] = _stored[index].Value;
        values.Sort();
        var median = (values[(values.Length - 1) / 2] + values[values.Length / 2]) / 2;
        foreach (ref var value in values)
            value = Math.Abs(value - median);
        values.Sort();
        // For a normal distribution, the mean absolute deviation is 1.18 times the median one.
        return (median, 1.18 * values[values.Length / 2]);
    }

    private void StartModel()
    {
        var (median, noise) = Summarize();
        (_forecaster = new()).Start(median, noise);
        var previous = _stored.Min(stored => stored.Time);
        foreach (var (time, value) in _stored.OrderBy(stored => stored.Time))
        {
            _forecaster.Learn(
                time,
                value,
                _forecaster.Predict(time, 1),
                (double)time - previous,
                Interval
            );
            previous = time;
        }
        (_scorer = new()).Start(_forecaster.Predict(previous, 1).Expected);
        _stored = [];
    }
}
