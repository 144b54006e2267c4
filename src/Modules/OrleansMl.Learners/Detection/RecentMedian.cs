using System.Runtime.CompilerServices;

namespace OrleansMl.Learners.Detection;

/// <summary>The median of the last 15 values. It is a mutable struct, to save an object per key.</summary>
internal struct RecentMedian
{
    private const int Capacity = 15;

    private Ring _values;
    private int _next;

    public int Count { readonly get; private set; }

    /// <summary>The upper median, or 0 without values.</summary>
    public float Value { readonly get; private set; }

    public void Add(float value)
    {
        var replaced = _values[_next];
        _values[_next] = value;
        _next = (_next + 1) % Capacity;
        // Replacing a value with one on the same side does not move the median.
        if (Count == Capacity && value.CompareTo(Value) == replaced.CompareTo(Value))
            return;
        Count = Math.Min(Count + 1, Capacity);
        Value = Median();
    }

    public readonly void Write(BinaryWriter writer)
    {
        writer.Write((byte)Count);
        writer.Write((byte)_next);
        writer.WriteAll<float>(_values[..Count]);
    }

    public void Read(BinaryReader reader)
    {
        Count = reader.ReadAtMost(Capacity);
        _next = reader.ReadAtMost(Capacity - 1);
        reader.ReadAll<float>(_values[..Count]);
        Value = Median();
    }

    private readonly float Median()
    {
        var sorted = _values;
        sorted[..Count].Sort();
        return sorted[Count / 2];
    }

    [InlineArray(Capacity)]
    private struct Ring
    {
        private float _first;
    }
}
