using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Wide, mostly empty rows in memory. A row is never changed in place, so copies of a store share their rows.</summary>
internal sealed class SparseRowStore : IRowStore
{
    private const int ArrayBytes = 32;

    private readonly SparseEntry[]?[] _rows;
    private float[]? _buffer;

    /// <summary>Creates a store of empty rows.</summary>
    /// <param name="rows">0 or more.</param>
    /// <param name="width">The values of a row, zeros included.</param>
    /// <param name="entries">The expected number of non-zero values in a row.</param>
    public SparseRowStore(long rows, int width, int entries)
        : this(new SparseEntry[]?[rows], width, BytesOf(entries)) { }

    private SparseRowStore(SparseEntry[]?[] rows, int width, int rowBytes)
    {
        _rows = rows;
        Width = width;
        RowBytes = rowBytes;
    }

    public int Width { get; }

    /// <summary>The expected bytes of one row.</summary>
    public int RowBytes { get; }

    /// <inheritdoc/>
    public SpillDirectory? Spill => null;

    /// <summary>A dense row for the one thread that fills the store to prepare the argument of <see cref="Set"/> in.</summary>
    public Span<float> Buffer => _buffer ??= new float[Width];

    /// <summary>A row's non-zero values, by ascending position.</summary>
    public ReadOnlySpan<SparseEntry> this[int row] => _rows[row];

    /// <summary>Returns the memory of a row with this many non-zero values.</summary>
    public static int BytesOf(int entries) => ArrayBytes + (entries * Unsafe.SizeOf<SparseEntry>());

    /// <summary>Replaces a row with the non-zero values of a dense one.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Set(int row, ReadOnlySpan<float> values)
    {
        var bits = MemoryMarshal.Cast<float, int>(values);
        var entries = new SparseEntry[bits.Length - bits.Count(0)];
        for (int i = 0, place = 0; i < entries.Length; i++, place++)
        {
            place += bits[place..].IndexOfAnyExcept(0);
            entries[i] = new SparseEntry(place, values[place]);
        }
        _rows[row] = entries;
    }

    /// <summary>Writes a row with its zeros.</summary>
    public void Expand(int row, Span<float> destination)
    {
        destination[..Width].Clear();
        foreach (var (place, value) in this[row])
            destination[place] = value;
    }

    /// <summary>Returns one value of a row.</summary>
    public float Read(int row, int place) =>
        this[row].BinarySearch(new Position(place)) is >= 0 and var found
            ? this[row][found].Value
            : 0;

    /// <summary>Returns the first rows.</summary>
    public SparseRowStore First(int rows) => new(_rows[..rows], Width, RowBytes);

    /// <summary>Returns the given rows in the given order.</summary>
    public SparseRowStore Take(int[] rows) =>
        new(Array.ConvertAll(rows, row => _rows[row]), Width, RowBytes);

    /// <summary>Returns these rows followed by <paramref name="more"/>.</summary>
    public SparseRowStore Concat(SparseRowStore more) =>
        new([.. _rows, .. more._rows], Width, RowBytes);

    /// <inheritdoc/>
    public void CopyTo(int first, int count, IRowStore target, int targetRow) =>
        Array.Copy(_rows, first, ((SparseRowStore)target)._rows, targetRow, count);

    private readonly record struct Position(int Place) : IComparable<SparseEntry>
    {
        public int CompareTo(SparseEntry other) => Place.CompareTo(other.Place);
    }
}
