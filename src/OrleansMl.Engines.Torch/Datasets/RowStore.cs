using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Rows of the same width: in memory, in pieces so that no array nears the runtime's limit, or in a file.</summary>
internal sealed class RowStore<T> : IRowStore
    where T : unmanaged
{
    private const int PieceElements = 1 << 26;
    private const int CacheLineBytes = 64;
    private const int MaxPrefetchBytes = 1024;
    private readonly T[][] _pieces;
    private readonly int _rowsPerPiece;
    private readonly long _own;
    private readonly RowStore<T>? _more;
    private readonly SpillFile? _file;

    /// <summary>Creates a zero-filled store.</summary>
    /// <param name="rows">0 or more.</param>
    /// <param name="width">Elements of a row, 1 or more.</param>
    /// <param name="spill">Where to store the rows; null: in memory.</param>
    public RowStore(long rows, int width, SpillDirectory? spill = null)
    {
        Width = width;
        _own = rows;
        Rows = rows;
        _rowsPerPiece = Math.Max(1, PieceElements / width);
        if (spill is not null && rows > 0)
        {
            _file = spill.Create(rows, RowBytes);
            _pieces = [];
            return;
        }

        _pieces = new T[checked((int)((rows + _rowsPerPiece - 1) / _rowsPerPiece))][];
        for (var i = 0; i < _pieces.Length; i++)
        {
            var here = Math.Min(_rowsPerPiece, rows - ((long)i * _rowsPerPiece));
            _pieces[i] = new T[checked((int)here * width)];
        }
    }

    private RowStore(RowStore<T> store, int rows)
    {
        _pieces = store._pieces;
        _rowsPerPiece = store._rowsPerPiece;
        _file = store._file;
        Width = store.Width;
        _own = rows;
        Rows = rows;
    }

    private RowStore(RowStore<T> first, RowStore<T> more)
    {
        _pieces = first._pieces;
        _rowsPerPiece = first._rowsPerPiece;
        _own = first.Rows;
        _more = more;
        _file = first._file;
        Width = first.Width;
        Rows = first.Rows + more.Rows;
    }

    public int Width { get; }

    public long Rows { get; }

    /// <inheritdoc/>
    public int RowBytes => Width * Unsafe.SizeOf<T>();

    /// <inheritdoc/>
    public SpillDirectory? Spill => _file?.Directory ?? _more?.Spill;

    /// <summary>The rows of a store in memory one after the other, in pieces of whole rows.</summary>
    public IEnumerable<Memory<T>> Pieces =>
        _pieces
            .Select(
                (piece, i) =>
                    piece.AsMemory(
                        0,
                        (int)Math.Clamp(_own - ((long)i * _rowsPerPiece), 0, piece.Length / Width)
                            * Width
                    )
            )
            .Where(piece => piece.Length > 0)
            .Concat(_more?.Pieces ?? []);

    /// <summary>Returns a view of the first rows.</summary>
    public RowStore<T> First(int rows) => rows == Rows ? this : new(this, rows);

    /// <summary>Copies the given rows in the given order.</summary>
    public RowStore<T> Take(ReadOnlySpan<int> rows)
    {
        var taken = new RowStore<T>(rows.Length, Width, Spill);
        for (var i = 0; i < rows.Length; i++)
            this[rows[i]].CopyTo(taken[i]);
        return taken;
    }

    /// <summary>A row, to read or to write. On disk, it is valid until the next row is requested, and only ascending access is fast.</summary>
    public Span<T> this[int row]
    {
        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        get
        {
            if (row >= _own && _more is not null)
                return _more[row - (int)_own];
            if (_file is not null)
                return _file.Row<T>(row, Width);
            var (piece, place) = Math.DivRem(row, _rowsPerPiece);
            return _pieces[piece].AsSpan(place * Width, Width);
        }
    }

    /// <summary>Asks the processor to load the start of a row into its cache. A shuffled row would otherwise stall it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public unsafe void Prefetch(int row)
    {
        if (!Sse.IsSupported || Spill is not null)
            return;

        var bytes = MemoryMarshal.AsBytes(this[row]);
        fixed (byte* start = bytes)
        {
            for (var i = 0; i < Math.Min(bytes.Length, MaxPrefetchBytes); i += CacheLineBytes)
                Sse.Prefetch0(start + i);
        }
    }

    /// <inheritdoc/>
    public void CopyTo(int first, int count, IRowStore target, int targetRow)
    {
        var to = (RowStore<T>)target;
        var own = (int)Math.Clamp(_own - first, 0, count);
        for (var done = 0; done < own; )
        {
            var (piece, place) = Math.DivRem(targetRow + done, to._rowsPerPiece);
            var rows = _file is null ? 1 : Math.Min(own - done, to._rowsPerPiece - place);
            var destination = to._pieces[piece].AsSpan(place * Width, rows * Width);
            if (_file is null)
                this[first + done].CopyTo(destination);
            else
                _file.Read(first + done, MemoryMarshal.AsBytes(destination));
            done += rows;
        }
        if (own < count)
            _more!.CopyTo(first + own - (int)_own, count - own, target, targetRow + own);
    }

    /// <summary>Returns a view of these rows followed by <paramref name="more"/>. This store must not itself be a view.</summary>
    public RowStore<T> Concat(RowStore<T> more) => new(this, more);
}
