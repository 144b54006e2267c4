namespace OrleansMl.Core.Keys.Detection;

/// <summary>
/// Rates forecast errors by their surprise, the negative natural logarithm of a tail probability. Four statistics share the false alarm rate:
/// the error in units of the noise, the value, a short average of the values, and a long average of their distance from the baseline.
/// Each is an increasing linear function of the newest value, so their thresholds translate into one range of values.
/// </summary>
internal sealed class Scorer
{
    private const int Error = 0;
    private const int Value = 1;
    private const int ShortAverage = 2;
    private const int LongAverage = 3;
    private const int Statistics = 4;

    private const int BlockLength = 16;

    /// <summary>The decay per block, for a memory of 16,000 events.</summary>
    private const float Retention = 1 - BlockLength / 16_000f;

    /// <summary>Errors up to this multiple of the noise are never surprising, whatever the averages are.</summary>
    private const double Margin = 0.7;

    /// <summary>The multiple of the noise at which an isolated error is clipped before it enters the averages.</summary>
    private const double Outlier = 6;

    /// <summary>The same for an error that follows an outlier on its side.</summary>
    private const double RepeatedOutlier = 30;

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
    private readonly RateCalibration _calibration = new();

    /// <summary>The tails' thresholds for <see cref="_cachedRate"/>, which are valid until the block ends.</summary>
    private readonly double[] _thresholds = new double[2 * Statistics];
    private double _cachedRate;
    private RefractoryPeriod _refractory;
    private double _shortAverage;
    private double _longAverage;
    private int _blockPosition;

    /// <summary>The sign of the previous error if it was an outlier, else 0.</summary>
    private int _outlierSide;

    /// <summary>Whether a block has ended, which rating requires.</summary>
    public bool HasTails => !_tails[0].IsEmpty;

    public void Start(double level) => _shortAverage = level;

    /// <summary>Speeds up <see cref="Range"/> for this rate, without changing its result.</summary>
    public void Prepare(double rate)
    {
        if (rate != _cachedRate)
            ComputeThresholds(rate, _thresholds);
        _cachedRate = rate;
    }

    /// <param name="isLate">Only the error of a late event is rated; the other statistics describe the present.</param>
    public (double Lower, double Upper) Range(in Forecast forecast, double rate, bool isLate)
    {
        var thresholds = rate == _cachedRate ? _thresholds : stackalloc double[2 * Statistics];
        if (rate != _cachedRate)
            ComputeThresholds(rate, thresholds);
        var (below, above) = (double.MaxValue, double.MaxValue);
        for (var statistic = 0; statistic < (isLate ? 1 : Statistics); statistic++)
        {
            var (center, slope) = Line(statistic, forecast);
            above = Math.Min(above, (thresholds[2 * statistic] - center) / slope);
            below = Math.Min(below, (thresholds[2 * statistic + 1] + center) / slope);
        }
        var margin = Margin * forecast.Noise;
        return (
            forecast.Expected - Math.Max(below, margin),
            forecast.Expected + Math.Max(above, margin)
        );
    }

    /// <summary>Returns the largest surprise among the statistics, before calibration and suppression.</summary>
    public double RawSurprise(double value, in Forecast forecast, bool isLate)
    {
        var error = value - forecast.Expected;
        if (Math.Abs(error) <= Margin * forecast.Noise)
            return 0;
        var least = 1.0;
        for (var statistic = 0; statistic < (isLate ? 1 : Statistics); statistic++)
        {
            var (center, slope) = Line(statistic, forecast);
            var signed = Math.Sign(error) * (center + slope * error) - Tolerance(statistic);
            var probability = _tails[2 * statistic + (error > 0 ? 0 : 1)].Probability(signed);
            if (probability < 1)
                least = Math.Min(least, probability / (BlockLength * Settings[statistic].Weight));
        }
        return least < 1 ? -Math.Log(Math.Max(least, 1e-300)) : 0;
    }

    /// <summary>Returns the calibrated surprise, or 0 if the event cannot raise an alarm.</summary>
    public double Surprise(double raw) =>
        raw == 0 || _refractory.Suppresses(raw) ? 0 : _calibration.Correct(raw);

    /// <param name="raw">The event's raw surprise; null during warm-up.</param>
    public void Learn(double value, in Forecast forecast, double? raw, bool isLate)
    {
        if (raw is { } surprise)
        {
            _calibration.Add(_refractory.Suppresses(surprise) ? 0 : surprise);
            _refractory.Add(surprise);
        }
        if (isLate)
            return;

        var error = value - forecast.Expected;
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
        (_shortAverage, _longAverage) = (reader.ReadDouble(), reader.ReadDouble());
        (_blockPosition, _outlierSide) = (reader.ReadAtMost(BlockLength - 1), reader.ReadSByte());
    }

    private void EndBlock(double noise)
    {
        for (var tail = 0; tail < _tails.Length; tail++)
            _tails[tail].EndBlock(Settings[tail / 2], tail / 2 == Error ? 1 : noise, Retention);
        _calibration.EndBlock(Retention);
        (_blockPosition, _cachedRate) = (0, 0);
    }

    private void ComputeThresholds(double rate, Span<double> thresholds)
    {
        var perBlock = BlockLength * Math.Exp(-_calibration.Invert(-Math.Log(rate)));
        for (var tail = 0; tail < _tails.Length; tail++)
            thresholds[tail] =
                _tails[tail].Threshold(perBlock * Settings[tail / 2].Weight) + Tolerance(tail / 2);
    }

    /// <summary>A new extreme is ignored if it is negligible compared with the statistic's whole range.</summary>
    private double Tolerance(int statistic) =>
        statistic == Error
            ? 0
            : 0.015 * (_tails[2 * statistic].Largest + _tails[2 * statistic + 1].Largest);

    /// <summary>Returns a statistic as a function of the error: its value for no error, and its slope.</summary>
    private (double Center, double Slope) Line(int statistic, in Forecast forecast)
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
