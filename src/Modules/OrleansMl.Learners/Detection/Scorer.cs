namespace OrleansMl.Learners.Detection;

/// <summary>
/// Rates forecast errors by their surprise, the negative natural logarithm of a tail probability. Four statistics share the false alarm rate:
/// the error in units of the noise, the value, a short average of the values, and a long average of their distance from the baseline.
/// Each is an increasing linear function of the newest value, so their thresholds translate into one range of values.
/// A series without negative values is also rated by its <see cref="WeeklyExtremes"/>.
/// </summary>
internal sealed class Scorer
{
    private const int Error = 0;
    private const int Value = 1;
    private const int ShortAverage = 2;
    private const int LongAverage = 3;
    private const int Statistics = 4;

    /// <summary>One for each tail, and then a factor for each of the weekly extremes.</summary>
    private const int Thresholds = 2 * Statistics + 2;

    private const int BlockLength = 16;

    /// <summary>The decay per block, for a memory of 16,000 events.</summary>
    private const float Retention = 1 - BlockLength / 16_000f;

    /// <summary>Errors up to this multiple of the noise are never surprising, whatever the averages are.</summary>
    private const double Margin = 0.7;

    /// <summary>The multiple of the noise at which an isolated error is clipped before it enters the averages.</summary>
    private const double Outlier = 6;

    /// <summary>The same for an error that follows an outlier on its side.</summary>
    private const double RepeatedOutlier = 30;

    /// <summary>The surprise from which a value is far outside the range.</summary>
    private const double Far = 10;

    /// <summary>The same for a value of 0, and for one that continues an excursion.</summary>
    private const double Suspect = 6;

    // The same for the further events of an outage, and for an outage that stays above 0.
    private const double OngoingOutage = 4;
    private const double PartialOutage = 8;

    /// <summary>A far value's error is also this multiple of the largest ordinary one.</summary>
    private const double FarGap = 2;

    // The logarithms of the smallest ratios that can be surprising, and that are an outage. A switch has only the ratios 1 and 2.
    private const double SmallRatio = 1.4;
    private const double OutageRatio = 2.3;
    private const double SwitchRatio = 0.4;

    /// <summary>The fraction of blocks in which a switch with a schedule may depart from it.</summary>
    private const double MaxUnscheduled = 0.02;

    /// <summary>See <see cref="Remainder"/>.</summary>
    private const double ReducedRate = 0.5;

    private const double MinProbability = 1e-300;
    private const double NegligibleFraction = 0.015;

    // The weights add up to more than 1/2 per side, because the statistics often exceed their thresholds together.
    private static readonly TailSettings[] Settings =
    [
        new(Weight: 0.3, Resolution: 0.2, Reach: 2.5, Caution: 14),
        new(Weight: 0.15, Resolution: 0.2, Reach: 6, Caution: 0),
        new(Weight: 0.2, Resolution: 0.05, Reach: 4, Caution: 0),
        new(Weight: 0.2, Resolution: 0.03, Reach: 4, Caution: 0),
    ];

    /// <summary>The upper and the lower tail of each statistic. The lower one learns the negated statistic.</summary>
    private readonly TailMonitor[] _tails = new TailMonitor[2 * Statistics];
    private readonly WeeklyExtremes[] _extremes = [new(side: 1), new(side: -1)];
    private readonly RateCalibration _calibration = new();

    /// <summary>The tails' thresholds for <see cref="_cachedRate"/>, which are valid until the block ends.</summary>
    private readonly double[] _thresholds = new double[Thresholds];
    private double _cachedRate;
    private RefractoryPeriod _refractory;
    private double _shortAverage;
    private double _longAverage;
    private int _blockPosition;

    /// <summary>The sign of the previous error if it was an outlier, else 0.</summary>
    private int _outlierSide;

    /// <summary>The smallest positive value; NaN if there was none.</summary>
    private double _unit = double.NaN;

    /// <summary>Whether all positive values were equal.</summary>
    private bool _isSwitch = true;

    /// <summary>The weekly extremes take their part of the false alarm rate from the other statistics.</summary>
    private double Remainder => IsNonNegative && _extremes[1].IsReady ? ReducedRate : 1;

    private double LeastRatio => _isSwitch ? SwitchRatio : SmallRatio;

    /// <summary>Whether no value was negative, apart from outliers.</summary>
    public bool IsNonNegative { get; set; }

    /// <summary>The same according to the tails, for a key that was stored without it.</summary>
    public bool HasNoNegativeTail => _tails[2 * Value + 1].Largest <= 0;

    /// <summary>Whether a block has ended, which rating requires.</summary>
    public bool HasTails => !_tails[0].IsEmpty;

    public void Start(double level) => _shortAverage = level;

    /// <summary>Keeps a forecast at 0 or above, and gives a switch the state of its schedule, if it follows one.</summary>
    public EnsembleForecast Constrain(in EnsembleForecast forecast, long time)
    {
        if (!IsNonNegative)
            return forecast;

        if (
            _isSwitch
            && _unit > 0
            && _extremes[0].Probability(SwitchRatio) + _extremes[1].Probability(SwitchRatio)
                < MaxUnscheduled
        )
        {
            if (_extremes[0].Usual(time) == 0)
                return forecast with { Expected = 0 };
            if (_extremes[1].Usual(time) > 0)
                return forecast with { Expected = _unit };
        }
        return forecast with { Expected = Math.Max(0, forecast.Expected) };
    }

    /// <summary>Speeds up <see cref="Range"/> for this rate, without changing its result.</summary>
    public void Prepare(double rate)
    {
        if (rate != _cachedRate)
            ComputeThresholds(rate, _thresholds);
        _cachedRate = rate;
    }

    public (double Lower, double Upper) Range(in Assessment seen, double rate)
    {
        var forecast = seen.Forecast;
        var thresholds = rate == _cachedRate ? _thresholds : stackalloc double[Thresholds];
        if (rate != _cachedRate)
            ComputeThresholds(rate, thresholds);
        var below = double.MaxValue;
        var above = double.MaxValue;
        for (var statistic = 0; statistic < (seen.IsLate ? 1 : Statistics); statistic++)
        {
            var (center, slope) = Line(statistic, forecast);
            above = Math.Min(above, (thresholds[2 * statistic] - center) / slope);
            below = Math.Min(below, (thresholds[2 * statistic + 1] + center) / slope);
        }
        var highest = (Usual(0, seen) + _unit) * thresholds[^2] - _unit;
        var lowest = (Usual(1, seen) + _unit) * thresholds[^1] - _unit;
        above = double.MinNumber(above, highest - forecast.Expected);
        if (lowest > 0)
            below = Math.Min(below, forecast.Expected - lowest);

        var margin = Margin * forecast.Noise;
        return (
            forecast.Expected - Math.Max(below, margin),
            forecast.Expected + Math.Max(above, margin)
        );
    }

    /// <summary>Sets an event's surprise, which is the largest among the statistics.</summary>
    /// <param name="continues">Whether the previous value was far outside the range, on the same side.</param>
    public void Rate(ref Assessment seen, bool continues)
    {
        var error = seen.Error;
        seen.Surprise = 0;
        if (Math.Abs(error) <= Margin * seen.Forecast.Noise)
            return;

        var tail = error > 0 ? 0 : 1;
        var extremes = _extremes[tail];
        var ratio = extremes.Ratio(seen.Value, Usual(tail, seen), _unit);
        var ofRatio =
            ratio > LeastRatio ? ToSurprise(extremes.Probability(ratio), extremes.Settings) : 0;
        var largest = ofRatio;
        for (var statistic = 0; statistic < (seen.IsLate ? 1 : Statistics); statistic++)
        {
            var (center, slope) = Line(statistic, seen.Forecast);
            var signed = Math.Sign(error) * (center + slope * error) - Tolerance(statistic);
            largest = Math.Max(
                largest,
                ToSurprise(
                    _tails[2 * statistic + tail].Probability(signed) / Remainder,
                    Settings[statistic]
                )
            );
            if (statistic == Error)
                seen.OwnSurprise = largest;
        }
        seen.Surprise = largest;
        seen.Gap = Math.Abs(error) / seen.Forecast.Noise / Math.Max(1, _tails[tail].Largest);
        var isCollapse =
            error < 0 && ratio > OutageRatio && (seen.Value == 0 || ofRatio > PartialOutage);
        seen.IsOutage =
            (_isSwitch || isCollapse) && ofRatio > (continues ? OngoingOutage : Suspect);
        seen.IsFar =
            seen.IsOutage
            || (
                continues ? seen.OwnSurprise > Suspect : seen.OwnSurprise > Far && seen.Gap > FarGap
            );
    }

    /// <summary>Returns the calibrated surprise, or 0 if the event cannot raise an alarm.</summary>
    public double Surprise(in Assessment seen) =>
        seen is { IsReportable: true, Surprise: > 0 and { } raw } && !_refractory.Suppresses(seen)
            ? _calibration.Correct(raw)
            : 0;

    public void Learn(in Assessment seen)
    {
        var isOrdinary = seen.Treatment is Treatment.Ordinary;
        if (seen.Surprise is { } surprise)
        {
            _calibration.Add(
                seen.Treatment is not (Treatment.Ordinary or Treatment.Outlier)
                || _refractory.Suppresses(seen)
                    ? 0
                    : surprise
            );
            _refractory.Add(seen);
        }
        if (seen.IsLate || seen.Treatment is Treatment.Fault)
            return;

        LearnExtremes(seen);
        if (!isOrdinary)
            return;

        var forecast = seen.Forecast;
        var error = seen.Error;
        var side = Math.Abs(error) > Outlier * forecast.Noise ? Math.Sign(error) : 0;
        var isRepeated = side != 0 && side == _outlierSide;
        _outlierSide = side;
        var limit = (isRepeated ? RepeatedOutlier : Outlier) * forecast.Noise;
        var clipped = Math.Clamp(error, -limit, limit);
        // In the first block, the tails have no scale that could limit an outlier.
        if (!HasTails)
            error = clipped;
        for (var statistic = 0; statistic < Statistics; statistic++)
        {
            var (center, slope) = Line(statistic, forecast);
            // The errors of a level shift count as one outlier.
            var current = statistic == Error && isRepeated ? 0 : center + slope * error;
            _tails[2 * statistic].Add(current, _blockPosition == 0);
            _tails[2 * statistic + 1].Add(-current, _blockPosition == 0);
            if (statistic == ShortAverage)
                _shortAverage = center + slope * clipped;
            else if (statistic == LongAverage)
                _longAverage = center + slope * clipped;
        }
        if (++_blockPosition == BlockLength)
            EndBlock(forecast.Noise);
    }

    public void Write(BinaryWriter writer)
    {
        foreach (ref var tail in _tails.AsSpan())
            tail.Write(writer);
        _calibration.Write(writer);
        _refractory.Write(writer);
        writer.WriteAll<double>([_shortAverage, _longAverage]);
        writer.Write((byte)_blockPosition);
        writer.Write((sbyte)_outlierSide);
    }

    public void Read(BinaryReader reader)
    {
        foreach (ref var tail in _tails.AsSpan())
            tail.Read(reader);
        _calibration.Read(reader);
        _refractory.Read(reader);
        _shortAverage = reader.ReadDouble();
        _longAverage = reader.ReadDouble();
        _blockPosition = reader.ReadAtMost(BlockLength - 1);
        _outlierSide = reader.ReadSByte();
    }

    public void WriteExtension(BinaryWriter writer)
    {
        _refractory.WriteExtension(writer);
        writer.Write(IsNonNegative);
        if (!IsNonNegative)
            return;

        writer.Write(_unit);
        writer.Write(_isSwitch);
        foreach (var extremes in _extremes)
            extremes.Write(writer);
    }

    public void ReadExtension(BinaryReader reader)
    {
        _refractory.ReadExtension(reader);
        IsNonNegative = reader.ReadBoolean();
        if (!IsNonNegative)
            return;

        _unit = reader.ReadDouble();
        _isSwitch = reader.ReadBoolean();
        foreach (var extremes in _extremes)
            extremes.Read(reader);
    }

    private static double ToSurprise(double perBlock, in TailSettings settings) =>
        perBlock < 1
            ? Math.Max(
                0,
                -Math.Log(Math.Max(perBlock / (BlockLength * settings.Weight), MinProbability))
            )
            : 0;

    private double Usual(int tail, in Assessment seen)
    {
        var usual = IsNonNegative ? _extremes[tail].Usual(seen.Time) : double.NaN;
        if (_isSwitch)
            return usual;

        // The forecast follows a new level within hours, and the extremes only within weeks.
        var level = Math.Max(seen.Forecast.Expected, seen.Forecast.Baseline);
        return tail == 0 ? Math.Max(usual, level) : Math.Min(usual, level);
    }

    private void LearnExtremes(in Assessment seen)
    {
        var isOrdinary = seen.Treatment is Treatment.Ordinary;
        if (
            seen.Value < 0
            && (
                seen.Treatment is not (Treatment.Outlier or Treatment.Familiar)
                || seen.Forecast.Expected == 0
            )
        )
        {
            IsNonNegative = false;
            _cachedRate = 0;
        }
        if (!IsNonNegative)
            return;

        for (var tail = 0; tail < _extremes.Length; tail++)
        {
            var extremes = _extremes[tail];
            if (isOrdinary)
                extremes.AddRatio(extremes.Ratio(seen.Value, Usual(tail, seen), _unit));
            extremes.AddValue(seen.Time, seen.Value);
        }
        if (!isOrdinary || seen.Value <= 0)
            return;

        if (_isSwitch && !double.IsNaN(_unit) && seen.Value != _unit)
        {
            _isSwitch = false;
            _cachedRate = 0;
        }
        _unit = double.MinNumber(_unit, seen.Value);
    }

    private void EndBlock(double noise)
    {
        foreach (var extremes in _extremes)
            extremes.EndBlock(Retention);
        for (var tail = 0; tail < _tails.Length; tail++)
            _tails[tail].EndBlock(Settings[tail / 2], tail / 2 == Error ? 1 : noise, Retention);
        _calibration.EndBlock(Retention);
        _blockPosition = 0;
        _cachedRate = 0;
    }

    private void ComputeThresholds(double rate, Span<double> thresholds)
    {
        var perBlock = BlockLength * Math.Exp(-_calibration.Invert(-Math.Log(rate)));
        for (var tail = 0; tail < _tails.Length; tail++)
            thresholds[tail] =
                _tails[tail].Threshold(perBlock * Settings[tail / 2].Weight * Remainder)
                + Tolerance(tail / 2);
        for (var tail = 0; tail < _extremes.Length; tail++)
            thresholds[_tails.Length + tail] = _extremes[tail]
                .Factor(perBlock * _extremes[tail].Settings.Weight, LeastRatio);
    }

    /// <summary>A new extreme is ignored if it is negligible compared with the statistic's whole range.</summary>
    private double Tolerance(int statistic) =>
        statistic == Error
            ? 0
            : NegligibleFraction
                * (_tails[2 * statistic].Largest + _tails[2 * statistic + 1].Largest);

    /// <summary>Returns a statistic as a function of the error: its value for no error, and its slope.</summary>
    private (double Center, double Slope) Line(int statistic, in EnsembleForecast forecast)
    {
        const double shortRate = 0.1;
        const double longRate = 0.02;
        return statistic switch
        {
            Error => (0, 1 / forecast.Noise),
            Value => (forecast.Expected, 1),
            ShortAverage => (
                _shortAverage + shortRate * (forecast.Expected - _shortAverage),
                shortRate
            ),
            _ => (
                _longAverage + longRate * (forecast.Expected - forecast.Baseline - _longAverage),
                longRate
            ),
        };
    }
}
