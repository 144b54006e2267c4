namespace OrleansMl.Learners.Detection;

/// <summary>A periodic pattern, interpolated between evenly spaced knots. Each knot is a robust moving average of the nearby events.</summary>
/// <param name="period">In milliseconds.</param>
/// <param name="knots">A multiple of 8.</param>
internal sealed class SeasonalProfile(long period, int knots)
{
    /// <summary>The number of periods that a knot averages.</summary>
    private const double Memory = 5;

    private const double MaxBaseRate = 0.2;

    /// <summary>How many times more slowly the deviation adapts than the base.</summary>
    private const int DeviationSlowdown = 8;

    private const double MinKnotsPerEvent = 0.9;
    private const int BitsPerByte = 8;

    private readonly float[] _offsets = new float[knots];
    private readonly float[] _weights = new float[knots];

    /// <summary>The level that the offsets refer to. It follows trends and level shifts, which keeps them out of the pattern.</summary>
    private double _base;
    private double _deviation;
    private double _age;

    public void Start(double level) => _base = level;

    public double At(long time)
    {
        var (left, right, fraction) = Locate(time);
        if (_weights[left] == 0)
            return _offsets[right];
        return _weights[right] == 0
            ? _offsets[left]
            : _offsets[left] + fraction * ((double)_offsets[right] - _offsets[left]);
    }

    /// <summary>Returns the mean of the knots that have events.</summary>
    public double Mean()
    {
        var sum = 0.0;
        var count = 0;
        for (var knot = 0; knot < knots; knot++)
        {
            sum += _offsets[knot];
            count += _weights[knot] > 0 ? 1 : 0;
        }
        return sum / Math.Max(count, 1);
    }

    /// <param name="elapsed">The milliseconds since the previous event; 0 for a late event.</param>
    /// <param name="interval">The typical milliseconds between events.</param>
    public void Learn(long time, double value, double elapsed, double interval, double noise)
    {
        var (left, right, fraction) = Locate(time);
        var error = value - _base - At(time);
        var offset = value - _base;
        var capacity = Memory * Math.Max(1, (double)period / knots / interval);
        var isFirstPeriod = _age < period;
        var limit = isFirstPeriod ? double.MaxValue : 4 * Math.Max(_deviation, noise);
        Move(left, 1 - fraction, offset, limit, capacity);
        Move(right, fraction, offset, limit, capacity);

        _age += Math.Min(elapsed, period / 4.0);
        // In the first period, a change of the level cannot be distinguished from the pattern.
        if (isFirstPeriod)
        {
            _deviation = noise;
            return;
        }
        var rate = Math.Min(MaxBaseRate, 4 * Math.Min(elapsed, 4 * interval) / period);
        _base += rate * error;
        _deviation += rate / DeviationSlowdown * (Math.Min(Math.Abs(error), limit) - _deviation);
    }

    /// <summary>Moves the pattern at a time at once, unless events are so dense that one does not represent a knot.</summary>
    public void Move(long time, double change, double interval)
    {
        if (interval * knots < MinKnotsPerEvent * period)
            return;

        var (left, right, fraction) = Locate(time);
        var norm = fraction * fraction + (1 - fraction) * (1 - fraction);
        if (_weights[left] > 0)
            _offsets[left] += (float)((1 - fraction) / norm * change);
        if (_weights[right] > 0)
            _offsets[right] += (float)(fraction / norm * change);
    }

    public void Write(BinaryWriter writer)
    {
        writer.WriteAll<double>([_base, _deviation, _age]);
        // Most weights repeat the previous one: 0 in a young key, and the capacity in a mature one.
        var previous = 0f;
        for (var first = 0; first < knots; first += BitsPerByte)
        {
            var changes = 0;
            for (var bit = 0; bit < BitsPerByte; bit++)
            {
                changes |= _weights[first + bit] == previous ? 0 : 1 << bit;
                previous = _weights[first + bit];
            }
            writer.Write((byte)changes);
            for (var bit = 0; bit < BitsPerByte; bit++)
            {
                if ((changes & (1 << bit)) != 0)
                    writer.Write(_weights[first + bit]);
                if (_weights[first + bit] > 0)
                    writer.Write(_offsets[first + bit]);
            }
        }
    }

    public void Read(BinaryReader reader)
    {
        _base = reader.ReadDouble();
        _deviation = reader.ReadDouble();
        _age = reader.ReadDouble();
        var weight = 0f;
        for (var first = 0; first < knots; first += BitsPerByte)
        {
            var changes = reader.ReadByte();
            for (var bit = 0; bit < BitsPerByte; bit++)
            {
                if ((changes & (1 << bit)) != 0)
                    weight = reader.ReadSingle();
                _weights[first + bit] = weight;
                _offsets[first + bit] = weight > 0 ? reader.ReadSingle() : 0;
            }
        }
    }

    private void Move(int knot, double weight, double offset, double limit, double capacity)
    {
        if (weight == 0)
            return;
        var change = offset - _offsets[knot];
        if (_weights[knot] > 0)
            change = Math.Clamp(change, -limit, limit);
        var total = Math.Min(_weights[knot] + weight, capacity);
        _offsets[knot] += (float)(weight / total * change);
        _weights[knot] = (float)total;
    }

    private (int Left, int Right, double Fraction) Locate(long time)
    {
        var phase = time % period;
        var position = (double)(phase < 0 ? phase + period : phase) * knots / period;
        var left = (int)position;
        return (left, left + 1 == knots ? 0 : left + 1, position - left);
    }
}
