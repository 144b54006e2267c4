using System.Runtime.CompilerServices;

namespace OrleansMl.Learners.Detection;

/// <summary>
/// Estimates the upper tail of a distribution from a few knots: observed values, each with the decayed number of values that reached it.
/// The knots are kept evenly spaced in the logarithm of that number, so the rarest values are known best.
/// </summary>
internal struct TailSketch
{
    private const int Capacity = 10;

    /// <summary>The fraction of the values that the knots must cover.</summary>
    private const float Coverage = 0.4f;

    /// <summary>The decayed count below which the largest value is forgotten.</summary>
    private const float LeastCount = 0.25f;

    /// <summary>The number of largest values from which <see cref="MeanExcess"/> is estimated.</summary>
    private const double Extremes = 5;

    // Both are in descending order of the value, with a spare slot for an insertion.
    private Values _values;
    private Counts _counts;
    private int _length;
    private float _total;

    public readonly bool IsEmpty => _length == 0;

    /// <summary>The decayed number of values.</summary>
    public readonly float Total => _total;

    public readonly double Largest => _values[0];

    /// <summary>The probability of reaching the largest value.</summary>
    public readonly double AtLargest => _counts[0] / (_total + 1.0);

    /// <summary>Returns the probability of reaching a value up to the largest; 1 for a value that is not in the tail.</summary>
    public readonly double Survival(double value) =>
        value <= _values[_length - 1] ? 1 : CountAt(value, Position(value)) / (_total + 1.0);

    /// <summary>The inverse of <see cref="Survival"/>, for a probability above <see cref="AtLargest"/>.</summary>
    public readonly double Quantile(double probability)
    {
        var count = probability * (_total + 1.0);
        for (var knot = 1; knot < _length; knot++)
        {
            if (_counts[knot] <= count)
                continue;
            var fraction =
                Math.Log(count / _counts[knot - 1])
                / Math.Log((double)_counts[knot] / _counts[knot - 1]);
            return _values[knot - 1]
                + (fraction > 0 ? fraction : 0) * (_values[knot] - _values[knot - 1]);
        }
        return _values[_length - 1];
    }

    /// <summary>Estimates by how much the few largest values exceed the next one, on average.</summary>
    public readonly double MeanExcess()
    {
        var area = 0.0;
        var knot = 1;
        for (; knot < _length && _counts[knot - 1] < Extremes; knot++)
        {
            // The lower knot's count can be large because of ties, which are not above it.
            double upper = _counts[knot - 1];
            var lower = Math.Clamp(_counts[knot] - 1, upper, 4 * Extremes);
            area += Math.Sqrt(upper * lower) * (_values[knot - 1] - _values[knot]);
        }
        return area / Math.Clamp(_counts[knot - 1] - 1, 1, 2 * Extremes);
    }

    /// <param name="retention">The factor by which the weight of the earlier values decays.</param>
    public void Add(double value, float retention)
    {
        var position = Position(value);
        if (position == _length || _values[position] != value)
            Insert(value, position);
        for (var knot = 0; knot < _length; knot++)
            _counts[knot] = _counts[knot] * retention + (knot >= position ? 1 : 0);
        _total = _total * retention + 1;
        if (_counts[0] < LeastCount)
            Remove(0);
        if (_length > Capacity)
            Remove(_counts[_length - 2] > Coverage * _total ? _length - 1 : Narrowest().Knot);
    }

    public readonly void Write(BinaryWriter writer)
    {
        writer.Write((byte)_length);
        writer.Write(_total);
        writer.WriteAll<double>(_values[.._length]);
        writer.WriteAll<float>(_counts[.._length]);
    }

    public void Read(BinaryReader reader)
    {
        _length = reader.ReadAtMost(Capacity);
        _total = reader.ReadSingle();
        reader.ReadAll<double>(_values[.._length]);
        reader.ReadAll<float>(_counts[.._length]);
    }

    /// <summary>Makes a value a knot, with the number of earlier values that reached it, unless the existing knots are more useful.</summary>
    private void Insert(double value, int position)
    {
        var count = position == 0 ? 0 : _total;
        if (position > 0 && position < _length)
        {
            var above = _counts[position - 1];
            var below = _counts[position];
            // An interpolated count is less exact than a counted one, so it must improve the spacing.
            if (_length == Capacity && below <= Narrowest().Ratio * above)
                return;
            count = Math.Max(above, Math.Min((float)CountAt(value, position) - 0.5f, below - 1));
        }
        for (var knot = _length++; knot > position; knot--)
        {
            _values[knot] = _values[knot - 1];
            _counts[knot] = _counts[knot - 1];
        }
        _values[position] = value;
        _counts[position] = count;
    }

    private void Remove(int knot)
    {
        for (_length--; knot < _length; knot++)
        {
            _values[knot] = _values[knot + 1];
            _counts[knot] = _counts[knot + 1];
        }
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
            * Math.Pow((double)_counts[position] / _counts[position - 1], fraction);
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
