using System.Numerics;
using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Datasets;

/// <summary>
/// A streaming quantile sketch (Greenwald and Khanna, 2001) that groups equal values. For n values, the rank error is at most ε·n with ε =
/// 2/capacity, regardless of order or repetition. Up to <c>capacity</c> distinct values are exact, as are the minimum, maximum and count. A
/// value that exceeds 2ε of the stream throughout is retained with its exact count. Stores about <c>capacity</c> values,
/// plus a buffer of <c>capacity</c>. Deterministic. Not thread-safe.
/// </summary>
/// <remarks>
/// Each retained value has three counts. <c>equal</c>: stream values known to equal it. <c>below</c>: discarded values that on arrival were
/// known to lie between it and the previous retained value. <c>slack</c>: how many smaller values may be counted under later entries. The i-th
/// value's rank is therefore between R and R + slack, where R is the sum of equal and below up to i. The error bound holds while below + slack
/// ≤ 2εn for every entry. Discarding an entry adds its counts to the next entry's below and preserves this invariant.
/// </remarks>
internal sealed class QuantileSketch(int capacity)
{
    /// <summary>After this many buffers, the retained values change so little that most new ones can be counted without sorting them.</summary>
    private const int SettlingBuffers = 32;

    private double[] _values = [];
    private long[] _equal = [];
    private long[] _below = [];
    private long[] _slack = [];
    private int _count;
    private long _total;
    private double[] _buffer = [];
    private int _buffered;
    private bool _hasDiscarded;
    private SortedIndex? _index;

    /// <summary>The number of retained values, excluding the buffer.</summary>
    public int Kept => _count;

    public void Add(double value)
    {
        if (double.IsFinite(value) && !TryCount(value))
            AddToBuffer(value);
    }

    /// <summary>Counts a value under a retained one, if it equals that or the error bound allows discarding it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryCount(double value)
    {
        if (
            _total < (long)SettlingBuffers * capacity
            || value < _values[0]
            || value > _values[_count - 1]
        )
            return false;

        _index ??= new SortedIndex(_values.AsSpan(0, _count));
        var next = _index.CountBelow(value);
        var isEqual = _values[next] == value;
        var canDiscard =
            _hasDiscarded && (_below[next] + _slack[next] + 1) * capacity <= 4 * _total;
        if (!canDiscard && !isEqual)
            return false;

        // In rounded data, a branch on equality would often mispredict.
        var equal = Unsafe.BitCast<bool, byte>(isEqual);
        _equal[next] += equal;
        _below[next] += 1 - equal;
        _total++;
        return true;
    }

    private void AddToBuffer(double value)
    {
        if (_buffered == _buffer.Length)
        {
            if (_buffer.Length >= capacity)
                Flush();
            else
                Array.Resize(ref _buffer, Math.Min(capacity, Math.Max(16, 2 * _buffer.Length)));
        }
        // Normalize negative zero, which would sort before zero as a distinct value.
        _buffer[_buffered++] = value + 0.0;
    }

    /// <summary>Returns up to the given number of points, or none if the stream had no finite values.</summary>
    public IReadOnlyList<QuantilePoint> ToPoints(int max)
    {
        Flush();
        var certain = 0L;
        var rank = 0L;
        var points = new QuantilePoint[_count];
        for (var i = 0; i < _count; i++)
        {
            certain += _equal[i] + _below[i];
            // Use the midpoint of the possible ranks, and keep ranks strictly increasing.
            rank = Math.Max(rank + 1, certain + (_slack[i] / 2));
            points[i] = new QuantilePoint { Value = _values[i], Rank = rank };
        }
        return QuantilePoints.Thin(points, max);
    }

    /// <summary>Merges the buffer into the retained values.</summary>
    private void Flush()
    {
        if (_buffered == 0)
            return;
        Array.Sort(_buffer, 0, _buffered);
        ShiftByBuffer(ref _values);
        ShiftByBuffer(ref _equal);
        ShiftByBuffer(ref _below);
        ShiftByBuffer(ref _slack);

        var end = _count + _buffered;
        var old = _buffered;
        var added = 0;
        for (_count = 0; old < end || added < _buffered; _count++)
        {
            if (old < end && (added == _buffered || _values[old] <= _buffer[added]))
                Move(old++, _count);
            else
            {
                _values[_count] = _buffer[added++];
                _equal[_count] = 1;
                _below[_count] = 0;
                // Some values discarded before the next retained one may be smaller than this one.
                _slack[_count] = old < end ? _below[old] + _slack[old] : 0;
            }
            for (; added < _buffered && _buffer[added] == _values[_count]; added++)
                _equal[_count]++;
        }

        _total += _buffered;
        _buffered = 0;
        _index = null;
        if (_count > capacity)
            Compress();
    }

    /// <summary>Moves the retained entries back, so that the buffer can be merged with them in place.</summary>
    private void ShiftByBuffer<T>(ref T[] entries)
    {
        if (entries.Length < _count + _buffered)
            Array.Resize(ref entries, _count + _buffered);
        Array.Copy(entries, 0, entries, _buffered, _count);
    }

    /// <summary>Discards entries from right to left, each with its left neighbors in lower bands, if the next entry can absorb them. Keeps the minimum and maximum.</summary>
    private void Compress()
    {
        _hasDiscarded = true;
        // 2εn
        var bound = 4 * _total / capacity;
        var kept = _count - 1;
        var i = _count - 2;
        while (i >= 1)
        {
            var band = Band(_slack[i], bound);
            var first = i;
            var numbers = _equal[i] + _below[i];
            while (first > 1 && Band(_slack[first - 1], bound) < band)
            {
                first--;
                numbers += _equal[first] + _below[first];
            }
            if (band <= Band(_slack[kept], bound) && numbers + _below[kept] + _slack[kept] <= bound)
            {
                _below[kept] += numbers;
                i = first - 1;
            }
            else
                Move(i--, --kept);
        }
        Move(0, --kept);
        _count -= kept;
        for (i = 0; kept > 0 && i < _count; i++)
            Move(kept + i, i);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Move(int from, int to)
    {
        _values[to] = _values[from];
        _equal[to] = _equal[from];
        _below[to] = _below[from];
        _slack[to] = _slack[from];
    }

    /// <summary>Computes the paper's band: values inserted under a similar bound share a band, and older values have higher bands.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Band(long slack, long bound)
    {
        if (slack == 0)
            return 64;
        if (slack >= bound)
            return 0;
        // bound − 2^band − (bound mod 2^band) < slack ≤ bound − 2^(band−1) − (bound mod 2^(band−1))
        var band = BitOperations.Log2((ulong)(bound - slack));
        var step = (1L << band) + (bound & ((1L << band) - 1));
        return band + (slack <= bound - step ? 1 : 0);
    }
}
