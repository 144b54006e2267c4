using System.Numerics;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>
/// A streaming quantile sketch (Greenwald and Khanna, 2001) that groups equal values. For n values, the rank error is at most ε·n with ε =
/// 2/capacity, regardless of order or repetition. Up to <c>capacity</c> distinct values are exact, as are the minimum, maximum and count. A
/// value that exceeds 2ε of the stream throughout is retained with its exact count. Stores about <c>capacity</c> values, at most the paper's
/// (11/2ε)·log₂(2εn), plus a buffer of <c>capacity</c>. Deterministic. Not thread-safe.
/// </summary>
/// <remarks>
/// Each retained value has three counts. <c>equal</c>: stream values known to equal it. <c>below</c>: discarded values that on arrival were
/// known to lie between it and the previous retained value. <c>slack</c>: how many smaller values may be counted under later entries. The i-th
/// value's rank is therefore between R and R + slack, where R is the sum of equal and below up to i. The error bound holds while below + slack
/// ≤ 2εn for every entry. Discarding an entry adds its counts to the next entry's below and preserves this invariant.
/// </remarks>
internal sealed class QuantileSketch(int capacity)
{
    private double[] _values = [];
    private long[] _equal = [];
    private long[] _below = [];
    private long[] _slack = [];
    private int _count;
    private long _total;
    private double[] _buffer = [];
    private int _buffered;

    /// <summary>The number of retained values, excluding the buffer.</summary>
    public int Kept => _count;

    public void Add(double value)
    {
        if (!double.IsFinite(value))
            return;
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
        var (certain, rank) = (0L, 0L);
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
        var max = _count + _buffered;
        var (values, equal) = (new double[max], new long[max]);
        var (below, slack) = (new long[max], new long[max]);
        var (merged, old, added) = (0, 0, 0);
        while (old < _count || added < _buffered)
        {
            if (old < _count && (added == _buffered || _values[old] <= _buffer[added]))
            {
                (values[merged], equal[merged]) = (_values[old], _equal[old]);
                (below[merged], slack[merged]) = (_below[old], _slack[old]);
                old++;
            }
            else
            {
                // Some values discarded before the next retained one may be smaller than this one.
                (values[merged], equal[merged]) = (_buffer[added++], 1);
                slack[merged] = old < _count ? _below[old] + _slack[old] : 0;
            }
            for (; added < _buffered && _buffer[added] == values[merged]; added++)
                equal[merged]++;
            merged++;
        }
        _total += _buffered;
        (_values, _equal, _below, _slack) = (values, equal, below, slack);
        (_count, _buffered) = (merged, 0);
        if (_count > capacity)
            Compress();
    }

    /// <summary>Discards entries from right to left, each with its left neighbors in lower bands, if the next entry can absorb them. Keeps the minimum and maximum.</summary>
    private void Compress()
    {
        // 2εn
        var bound = 4 * _total / capacity;
        var kept = _count - 1;
        var i = _count - 2;
        while (i >= 1)
        {
            var band = Band(_slack[i], bound);
            var (first, numbers) = (i, _equal[i] + _below[i]);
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

    private void Move(int from, int to)
    {
        (_values[to], _equal[to]) = (_values[from], _equal[from]);
        (_below[to], _slack[to]) = (_below[from], _slack[from]);
    }

    /// <summary>Computes the paper's band: values inserted under a similar bound share a band, and older values have higher bands.</summary>
    private static int Band(long slack, long bound)
    {
        if (slack == 0)
            return 64;
        if (slack >= bound)
            return 0;
        // bound − 2^band − (bound mod 2^band) < slack ≤ bound − 2^(band−1) − (bound mod 2^(band−1))
        var band = BitOperations.Log2((ulong)(bound - slack)) + 1;
        while (band > 1 && slack > bound - Step(band - 1, bound))
            band--;
        while (slack <= bound - Step(band, bound))
            band++;
        return band;
    }

    private static long Step(int band, long bound) => (1L << band) + (bound & ((1L << band) - 1));
}
