namespace OrleansMl.Engines.Torch.Tasks.Recommendations;

/// <summary>Keeps the items with the highest scores; of equal ones, those with the lowest indexes.</summary>
internal sealed class BestItems(int count)
{
    /// <summary>Sorting only when this is full costs less than a heap.</summary>
    private readonly long[] _keys = new long[2 * count];
    private int _length;
    private long _worst = long.MaxValue;

    public void Offer(int item, float score)
    {
        var key = ((long)~ToOrdered(BitConverter.SingleToInt32Bits(score)) << 32) | (uint)item;
        if (key > _worst)
            return;

        _keys[_length++] = key;
        if (_length < _keys.Length)
            return;
        Truncate();
        _worst = _keys[count - 1];
    }

    /// <summary>Writes the items, best first, forgets them, and returns their number.</summary>
    public int MoveTo(Span<int> items, Span<float> scores)
    {
        Truncate();
        var length = _length;
        for (var i = 0; i < length; i++)
        {
            items[i] = (int)_keys[i];
            scores[i] = BitConverter.Int32BitsToSingle(ToOrdered(~(int)(_keys[i] >> 32)));
        }
        _length = 0;
        _worst = long.MaxValue;
        return length;
    }

    /// <summary>Makes a float's bits sort as the float does. It is its own inverse.</summary>
    private static int ToOrdered(int bits) => bits < 0 ? bits ^ int.MaxValue : bits;

    private void Truncate()
    {
        _keys.AsSpan(0, _length).Sort();
        _length = Math.Min(_length, count);
    }
}
