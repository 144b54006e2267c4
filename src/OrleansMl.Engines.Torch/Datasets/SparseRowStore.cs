using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Engines.Torch.Datasets.Text;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Wide, mostly empty rows, in memory or on disk. A row is never changed in place, so copies of a store share their rows.</summary>
internal sealed class SparseRowStore : IRowStore
{
    private const int ArrayBytes = 32;

    private readonly SparseEntry[]?[] _rows;
    private readonly RowStore<SparseEntryFile.Extent>? _extents;
    private float[]? _buffer;

    /// <summary>Creates a store of empty rows.</summary>
    /// <param name="rows">0 or more.</param>
    /// <param name="width">The values of a row, zeros included.</param>
    /// <param name="entries">The expected number of non-zero values in a row.</param>
    /// <param name="spill">Where to store the rows; null: in memory.</param>
    public SparseRowStore(long rows, int width, int entries, SpillDirectory? spill = null)
    {
        _rows = spill is null ? new SparseEntry[]?[rows] : [];
        _extents = spill is null ? null : new(rows, 1, spill);
        Width = width;
        RowBytes = BytesOf(entries);
    }

    private SparseRowStore(
        SparseRowStore like,
        SparseEntry[]?[] rows,
        RowStore<SparseEntryFile.Extent>? extents = null
    )
    {
        _rows = rows;
        _extents = extents;
        Width = like.Width;
        RowBytes = like.RowBytes;
    }

    public int Width { get; }

    /// <summary>The expected bytes of one row.</summary>
    public int RowBytes { get; }

    /// <inheritdoc/>
    public SpillDirectory? Spill => _extents?.Spill;

    /// <summary>A dense row for the one thread that fills the store to prepare the argument of <see cref="Set"/> in.</summary>
    public Span<float> Buffer => _buffer ??= new float[Width];

    /// <summary>A row's non-zero values, by ascending position. On disk, they are valid until the next row is requested.</summary>
    public ReadOnlySpan<SparseEntry> this[int row] =>
        _extents is null ? _rows[row] : Spill!.SparseEntries.Read(_extents[row][0]);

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

        if (_extents is null)
            _rows[row] = entries;
        else
            _extents[row][0] = Spill!.SparseEntries.Append(entries);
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
    public SparseRowStore First(int rows) =>
        _extents is null ? new(this, _rows[..rows]) : new(this, [], _extents.First(rows));

    /// <summary>Returns the given rows in the given order.</summary>
    public SparseRowStore Take(int[] rows) =>
        _extents is null
            ? new(this, Array.ConvertAll(rows, row => _rows[row]))
            : new(this, [], _extents.Take(rows));

    /// <summary>Returns these rows followed by <paramref name="more"/>.</summary>
    public SparseRowStore Concat(SparseRowStore more) =>
        new(this, [.. _rows, .. more._rows], _extents?.Concat(more._extents!));

    /// <inheritdoc/>
    public void CopyTo(int first, int count, IRowStore target, int targetRow)
    {
        var rows = ((SparseRowStore)target)._rows;
        for (var i = 0; i < count; i++)
            rows[targetRow + i] = _extents is null ? _rows[first + i] : [.. this[first + i]];
    }

    private readonly record struct Position(int Place) : IComparable<SparseEntry>
    {
        public int CompareTo(SparseEntry other) => Place.CompareTo(other.Place);
    }
}
