using OrleansMl.Core.Numerics;

namespace OrleansMl.Learners.Detection;

/// <summary>
/// Detects anomalies in the values of one key, without labels. Not thread-safe.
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

    /// <summary>The surprise of a stuck value, which corresponds to a probability below the lowest false alarm rate.</summary>
    private const double StuckSurprise = 9.3;

    /// <summary>The ratio of the mean absolute deviation of a normal distribution to the median one.</summary>
    private const double MeanPerMedianDeviation = 1.18;

    /// <summary>The surprise that corresponds to the default false alarm rate.</summary>
    private static readonly double UsualSurprise = Math.Log(1000);

    private readonly OutlierLog _outliers = new();
    private readonly ValueRuns _runs = new();
    private RunningTotal? _counter;

    /// <summary>Whether the stored state ended before its extension. The next event derives it, so that reading a key changes no range.</summary>
    private bool _lacksExtension;
    private (long Time, double Value)[] _stored = [];
    private SmootherEnsemble? _forecaster;
    private Scorer? _scorer;
    private RecentMedian _intervals;

    /// <summary>The time of the last event that was not late.</summary>
    private long _clock;
    private int _lateRun;

    public long Events { get; private set; }

    public bool LooksLikeCounter => _counter is null && _runs.LooksLikeCounter;

    private bool IsWarmingUp => Events < WarmUpEvents || !_scorer!.HasTails;

    private double Interval => _intervals.Count == 0 ? 60_000 : _intervals.Value;

    /// <summary>Scores an event and then learns it.</summary>
    /// <param name="value">A finite number. Magnitudes above 1e30 count as 1e30.</param>
    /// <exception cref="ArgumentOutOfRangeException">The false alarm rate is not above 0 and below 1.</exception>
    public Verdict Observe(long unixMilliseconds, double value, DetectorRules rules)
    {
        ArgumentNullException.ThrowIfNull(rules);
        if (_lacksExtension)
        {
            _scorer?.IsNonNegative = _scorer.HasNoNegativeTail;
            _outliers.Start(Events);
            _lacksExtension = false;
        }
        if (!IsWarmingUp)
            _scorer!.Prepare(rules.FalseAlarmRate);

        var verdict = AssessReading(unixMilliseconds, value, rules, out var seen);
        if (rules.IsCounter && value >= 0)
            (_counter ??= new()).Add(unixMilliseconds, Math.Min(value, LargestValue));
        if (seen is { } learned)
            Learn(unixMilliseconds, learned, verdict.IsAnomaly, rules);
        return verdict;
    }

    /// <summary>Removes one of the first events, which are stored as they came. Later ones cannot be told from what the model has learned.</summary>
    public void Remove(long unixMilliseconds, double value)
    {
        // A counter stores the increase.
        var index = Array.FindIndex(_stored, stored =>
            stored.Time == unixMilliseconds && (_counter is not null || stored.Value == value)
        );
        if (index < 0 || index >= Events)
            return;

        _stored = [.. _stored[..index], .. _stored[(index + 1)..]];
        Events--;
    }

    /// <summary>Returns the verdict that <see cref="Observe"/> would, without learning. Without a value, the score is 0.</summary>
    public Verdict Score(long unixMilliseconds, double? value, DetectorRules rules)
    {
        ArgumentNullException.ThrowIfNull(rules);
        return AssessReading(unixMilliseconds, value, rules, out _);
    }

    public DetectorParts Explain(long unixMilliseconds, DetectorRules rules)
    {
        ArgumentNullException.ThrowIfNull(rules);
        var local = rules.ToLocal(unixMilliseconds);
        var forecast = Predict(unixMilliseconds, local);
        var parts = _forecaster?.Explain(local, forecast)
            ?? new(forecast.Expected, 0, 0, SmootherEnsemble.StandardDeviation * forecast.Noise);
        if (_counter is null)
            return parts;

        var (total, span, _) = _counter.Compare(unixMilliseconds, value: null, rules);
        return new(
            total + span * parts.Level,
            span * parts.Daily,
            span * parts.Weekly,
            span * parts.Noise
        );
    }

    /// <summary>Writes the state, which must be the last thing in its stream.</summary>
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
        if (!_lacksExtension)
            WriteExtension(writer);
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
            detector._forecaster = new();
            detector._forecaster.Read(reader);
            detector._scorer = new();
            detector._scorer.Read(reader);
        }
        else
        {
            detector._stored = new (long, double)[detector.Events];
            foreach (ref var stored in detector._stored.AsSpan())
                stored = (reader.ReadInt64(), reader.ReadDouble());
        }

        detector._lacksExtension = reader.BaseStream.Position == reader.BaseStream.Length;
        if (!detector._lacksExtension)
            detector.ReadExtension(reader);
        return detector;
    }

    // A stored detector may end before this part.
    private void WriteExtension(BinaryWriter writer)
    {
        writer.Write(_counter is not null);
        _counter?.Write(writer);
        if (_scorer is null)
            return;

        _scorer.WriteExtension(writer);
        _outliers.Write(writer);
        _runs.Write(writer);
    }

    private void ReadExtension(BinaryReader reader)
    {
        _counter = reader.ReadBoolean() ? new() : null;
        _counter?.Read(reader);
        if (_scorer is null)
            return;

        _scorer.ReadExtension(reader);
        _outliers.Read(reader);
        _runs.Read(reader);
    }

    private void Learn(long time, in Assessment seen, bool isAnomaly, DetectorRules rules)
    {
        var elapsed = Events == 0 ? 0 : Math.Max(0, (double)time - _clock);
        if (_forecaster is null)
            Store(time, seen.Value);
        else
        {
            _scorer!.Learn(seen);
            LearnForecast(seen, elapsed);
            if (!seen.IsLate)
                Remember(seen, isAnomaly);
        }

        if (elapsed > 0)
            _intervals.Add((float)elapsed);
        _lateRun = Events > 0 && time < _clock ? _lateRun + 1 : 0;
        // Otherwise, one timestamp in the far future would make all further events late.
        if (_lateRun is 0 or LateLimit)
        {
            _clock = time;
            _lateRun = 0;
        }
        if (++Events == StoredEvents)
            StartModel(rules);
    }

    private void LearnForecast(in Assessment seen, double elapsed)
    {
        if (seen.Treatment is Treatment.Fault)
            return;
        if (seen.IsLate)
        {
            _forecaster!.LearnLate(seen.Time, seen.Value, seen.Forecast, Interval);
            return;
        }

        _forecaster!.Learn(
            seen.Time,
            seen.Value,
            seen.Forecast,
            elapsed,
            Interval,
            isOutlier: seen.Treatment is Treatment.Outlier or Treatment.Familiar
        );
        if (seen.Treatment is Treatment.Recurring)
            _forecaster.Adopt(seen.Time, seen.Value, Interval);
    }

    private void Remember(in Assessment seen, bool isAnomaly)
    {
        if (IsErrorCode(seen.Value, seen.Forecast))
            return;

        _runs.Add(seen.Value, isReported: isAnomaly || seen is { IsFar: true, IsReportable: true });
        if (seen.IsFar || seen.Treatment is Treatment.Fault)
            _outliers.Add(seen.Time, Events, seen.Value, seen.Error, seen.Treatment);
        else
            _outliers.AddPlausible();
    }

    /// <param name="seen">Null if there is nothing to learn.</param>
    private Verdict AssessReading(
        long time,
        double? value,
        DetectorRules rules,
        out Assessment? seen
    )
    {
        if (rules.FalseAlarmRate is not (> 0 and < 1))
            throw new ArgumentOutOfRangeException(
                nameof(rules),
                rules.FalseAlarmRate,
                "The false alarm rate must be above 0 and below 1."
            );

        var (total, span, watched) = rules.IsCounter
            ? (_counter ?? new()).Compare(time, value, rules)
            : (0, 1, value);
        var isNegativeTotal = rules.IsCounter && value < 0 && span > 0 && !IsWarmingUp;
        if (isNegativeTotal)
            watched = (value - total) / span;
        if (rules is { IsCounter: true, MinDeviation: > 0 } && span > 0)
            rules = rules with { MinDeviation = rules.MinDeviation / span };

        var local = rules.ToLocal(time);
        var forecast = Predict(time, local);
        var assessment = new Assessment(
            local,
            Math.Clamp(watched ?? forecast.Expected, -LargestValue, LargestValue),
            forecast,
            IsLate(time)
        );
        if (isNegativeTotal || IsErrorCode(assessment.Value, forecast))
            assessment.Treatment = Treatment.Fault;
        var verdict = IsWarmingUp
            ? WarmingUp(forecast.Expected, forecast.Noise, rules.FalseAlarmRate)
            : Assess(ref assessment, hasValue: watched is not null, rules);
        seen = watched is null ? null : assessment;
        return verdict with
        {
            Expected = total + span * verdict.Expected,
            Lower =
                total
                + span
                    * (
                        _scorer is { IsNonNegative: true }
                            ? Math.Max(0, verdict.Lower)
                            : verdict.Lower
                    ),
            Upper = total + span * verdict.Upper,
        };
    }

    private Verdict Assess(ref Assessment seen, bool hasValue, DetectorRules rules)
    {
        var (lower, upper) = _scorer!.Range(seen, rules.FalseAlarmRate);
        _scorer.Rate(ref seen, _outliers.Continues(seen.Error));
        var staysStuck = _runs.StaysStuck(seen.Value) && (!rules.IsCounter || seen.Value == 0);
        if (staysStuck && _outliers.HasFaultCredit)
            seen.Treatment = Treatment.Fault;
        else if (
            seen is { IsFar: true, Treatment: Treatment.Ordinary }
            && (_runs.Varies || seen.IsOutage)
        )
            seen.Treatment = _outliers.Classify(seen, Events, Interval);
        seen.IsReportable =
            rules.Reports(seen.Error)
            && seen.Treatment is not (Treatment.Recurring or Treatment.Familiar)
            && !staysStuck;

        var surprise = _scorer.Surprise(seen);
        var isOutside = surprise > 0 && (seen.Value < lower || seen.Value > upper);

        // A counter may well grow at a constant rate.
        var isStuck =
            hasValue
            && !seen.IsLate
            && (!rules.IsCounter || seen.Value == 0)
            && _runs.GetsStuck(seen.Value, rules.StuckAfter);
        if (isStuck)
            surprise = Math.Max(surprise, StuckSurprise);

        var expected = seen.Forecast.Expected;
        return new(
            surprise / (surprise + UsualSurprise),
            expected,
            Math.Min(lower, expected - rules.MinDeviation),
            Math.Max(upper, expected + rules.MinDeviation),
            IsAnomaly: isOutside || isStuck,
            IsWarmingUp: false
        )
        {
            IsStuck = isStuck,
        };
    }

    private EnsembleForecast Predict(long time, long local)
    {
        if (_forecaster is null)
        {
            var (median, noise) = Summarize();
            return new(median, median, noise, Widening: 1, Daily: 0, Weekly: 0);
        }

        return _scorer!.Constrain(_forecaster.Predict(local, Distance(time)), local);
    }

    /// <summary>Returns a range from a tail bound of the normal distribution, because the key's own tails are not known yet.</summary>
    private static Verdict WarmingUp(double expected, double noise, double rate)
    {
        var width = SmootherEnsemble.StandardDeviation * noise * Math.Sqrt(-2 * Math.Log(rate));
        return new(
            0,
            expected,
            expected - width,
            expected + width,
            IsAnomaly: false,
            IsWarmingUp: true
        );
    }

    private bool IsErrorCode(double value, in EnsembleForecast forecast) =>
        OutlierLog.IsErrorCode(value, forecast)
        || (
            _scorer is { IsNonNegative: true } && Sentinels.IsNegativeCode(value, forecast.Expected)
        );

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
        return (median, MeanPerMedianDeviation * values[values.Length / 2]);
    }

    private void StartModel(DetectorRules rules)
    {
        var (median, noise) = Summarize();
        _forecaster = new();
        _forecaster.Start(median, noise);
        var previous = _stored.Min(stored => stored.Time);
        _scorer = new() { IsNonNegative = true };
        foreach (var (time, value) in _stored.OrderBy(stored => stored.Time))
        {
            var local = rules.ToLocal(time);
            var forecast = _forecaster.Predict(local, 1);
            if (IsErrorCode(value, forecast))
                continue;

            _forecaster.Learn(local, value, forecast, (double)time - previous, Interval);
            _scorer.IsNonNegative &= value >= 0;
            previous = time;
        }
        _scorer.Start(_forecaster.Predict(rules.ToLocal(previous), 1).Expected);
        _stored = [];
    }
}
