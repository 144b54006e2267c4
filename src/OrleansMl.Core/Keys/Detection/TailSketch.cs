using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Keys.Detection;

/// <summary>
/// Estimates the upper tail of a distribution from a few knots: observed values, each with the decayed number of values that reached it.
/// The knots are kept evenly spaced in the logarithm of that number, so the rarest values are known best.
/// A surprise is the negative natural logarithm of a tail probability.
/// </summary>
internal struct TailSketch
{
    private const int Capacity = 10;

    // Both are in descending order of the value, with a spare slot for an insertion.
    private Values _values;
    private Counts _counts;
    private int _length;
    private float _total;

    /// <summary>The mean excess of the largest values, which scales the extrapolation beyond the largest one.</summary>
    private double _spread;

    public readonly double Largest => _values[0];

    public readonly double Spread => _spread;

    public readonly bool IsEmpty => _length == 0;

    /// <param name="resolution">The least spread to assume; positive.</param>
    /// <param name="floor">The least probability to assume for a new maximum.</param>
    public readonly double Surprise(double value, double resolution, double floor)
    {
        if (_length == 0 || value <= _values[_length - 1])
            return 0;
        if (value <= _values[0])
            return -Math.Log(Math.Max(floor, CountAt(value, Position(value)) / (_total + 1)));
        var excess = (value - _values[0]) / Math.Max(_spread, resolution);
        return Math.Log(1 + Tuning.Shape * excess) / Tuning.Shape
            - Math.Log(Math.Max(floor, _counts[0] / (_total + 1)));
    }

    /// <summary>Returns the value above which the tail probability is less than the given one.</summary>
    public readonly double Threshold(double probability, double resolution, double floor)
    {
        if (_length == 0)
            return double.PositiveInfinity;
        var atLargest = Math.Max(floor, _counts[0] / (_total + 1));
        if (probability <= atLargest)
            return _values[0]
                + Math.Max(_spread, resolution)
                    * (Math.Pow(atLargest / probability, Tuning.Shape) - 1)
                    / Tuning.Shape;
        return ValueAt(probability * (_total + 1));
    }

    /// <param name="retention">The factor by which the weight of the earlier values decays.</param>
    public void Add(double value, float retention)
    {
        var position = Position(value);
        var isKnot = position < _length && _values[position] == value;
        var isInside = position > 0 && position < _length;
        var count =
            position == 0 ? 0
            : position == _length ? _total
            : 0;
        var insert =
            !isKnot
            && (
                !isInside
                || _length < Capacity
                || _counts[position] > Narrowest().Ratio * _counts[position - 1]
            );
        if (position == _length && _length == Capacity && _counts[_length - 1] > 0.3 * _total)
            insert = false;
        if (insert)
        {
            // The value lies below the upper knot's own observation, and above the lower knot's.
            if (isInside)
                count = (float)Math.Max(_counts[position - 1], CountAt(value, position) - 0.5);
            if (isInside)
                count = Math.Max(_counts[position - 1], Math.Min(count, _counts[position] - 1));
            for (var knot = _length++; knot > position; knot--)
                (_values[knot], _counts[knot]) = (_values[knot - 1], _counts[knot - 1]);
            (_values[position], _counts[position]) = (value, count);
        }
        for (var knot = 0; knot < _length; knot++)
            _counts[knot] = _counts[knot] * retention + (knot >= position ? 1 : 0);
        _total = _total * retention + 1;
        if (_counts[0] < Tuning.Forget)
        {
            Remove(0);
            position = 0;
        }
        if (_length > Capacity)
            Remove(_counts[_length - 2] > 0.3 * _total ? _length - 1 : Narrowest().Knot);
        if (position < 2 || _counts[position - 2] < Tuning.SpreadCount)
            _spread = MeanExcess();
    }

    public readonly void Write(BinaryWriter writer)
    {
        writer.Write((byte)_length);
        writer.Write(_total);
        writer.Write(_spread);
        writer.WriteAll<double>(_values[.._length]);
        writer.WriteAll<float>(_counts[.._length]);
    }

    public void Read(BinaryReader reader)
    {
        (_length, _total, _spread) = (
            reader.ReadAtMost(Capacity),
            reader.ReadSingle(),
            reader.ReadDouble()
        );
        reader.ReadAll<double>(_values[.._length]);
        reader.ReadAll<float>(_counts[.._length]);
    }

    /// <summary>Returns the number of knots above a value.</summary>
    private readonly int Position(double value)
    {
        var position = _length;
        while (position > 0 && _values[position - 1] <= value)
            position--;
        return position;
    }

    private readonly double CountAt(double value, int position)
    {
        if (position == 0)
            return _counts[0];
        var fraction =
            (_values[position - 1] - value) / (_values[position - 1] - _values[position]);
        return _counts[position - 1]
            * Math.Pow(_counts[position] / _counts[position - 1], fraction);
    }

    private readonly double ValueAt(double count)
    {
        for (var knot = 1; knot < _length; knot++)
        {
            if (_counts[knot] < count)
                continue;
            var fraction =
                Math.Log(count / _counts[knot - 1])
                / Math.Log((double)_counts[knot] / _counts[knot - 1]);
            return _values[knot - 1] + fraction * (_values[knot] - _values[knot - 1]);
        }
        return _values[_length - 1];
    }

    private readonly double MeanExcess()
    {
        var (area, knot) = (0.0, 1);
        for (; knot < _length && _counts[knot - 1] < Tuning.SpreadCount; knot++)
        {
            var above = Math.Sqrt(
                _counts[knot - 1]
                    * Math.Clamp(
                        _counts[knot] - 1,
                        _counts[knot - 1],
                        Math.Max(_counts[knot - 1], 4 * Tuning.SpreadCount)
                    )
            );
            area += above * (_values[knot - 1] - _values[knot]);
        }
        return area / Math.Clamp(_counts[knot - 1] - 1, 1, 2 * Tuning.SpreadCount);
    }

    /// <summary>Finds the inner knot whose neighbors have the most similar counts.</summary>
    private readonly (int Knot, float Ratio) Narrowest()
    {
        var narrowest = (Knot: 1, Ratio: float.MaxValue);
        for (var knot = 1; knot < _length - 1; knot++)
        {
            var ratio = _counts[knot + 1] / _counts[knot - 1];
            if (ratio < narrowest.Ratio)
                narrowest = (knot, ratio);
        }
        return narrowest;
    }

    private void Remove(int knot)
    {
        for (_length--; knot < _length; knot++)
            (_values[knot], _counts[knot]) = (_values[knot + 1], _counts[knot + 1]);
    }

    [InlineArray(Capacity + 1)]
    private struct Values
    {
        private double _first;
    }

    [InlineArray(Capacity + 1)]
    private struct Counts
    {
        private float _first;
    }
}
