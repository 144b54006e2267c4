using System.Buffers;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Converts one row's .NET value to and from tensor elements.</summary>
internal abstract class TensorValue<TValue>
{
    /// <summary>Whether the value is a single element.</summary>
    public virtual bool IsScalar => false;

    /// <summary>How many elements a value has.</summary>
    public abstract long Count(TValue value);

    /// <summary>The value's own dimensions, or null if the value is a flat list.</summary>
    public virtual long[]? Dimensions(TValue value) => null;

    /// <summary>Appends the value's elements.</summary>
    public abstract void Write(TValue value, IBufferWriter<byte> target);

    /// <summary>Reads one row starting at the offset <paramref name="at"/>, and advances the offset past the row.</summary>
    public abstract TValue Read(ReadOnlySpan<byte> data, ref int at, ReadOnlySpan<long> row);

    protected static int Elements(ReadOnlySpan<long> row)
    {
        var count = 1L;
        foreach (var dimension in row)
            count = checked(count * dimension);
        return checked((int)count);
    }
}
