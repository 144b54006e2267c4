using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Torch.Datasets.Text;

/// <summary>The entries of the sparse rows that do not fit in memory, one row after the other in a temporary file. Not thread-safe.</summary>
internal sealed class SparseEntryFile(string path) : IDisposable
{
    private const int BufferBytes = 1 << 16;

    private readonly FileStream _file = new(
        path,
        FileMode.Create,
        FileAccess.ReadWrite,
        FileShare.None,
        BufferBytes,
        FileOptions.DeleteOnClose
    );
    private SparseEntry[] _row = [];
    private long _length;

    /// <summary>Appends a row, and returns its location.</summary>
    public Extent Append(ReadOnlySpan<SparseEntry> entries)
    {
        var extent = new Extent(_length, entries.Length);
        MoveTo(_length);
        _file.Write(MemoryMarshal.AsBytes(entries));
        _length = _file.Position;
        return extent;
    }

    /// <summary>Returns a row, which is valid until the next call.</summary>
    public ReadOnlySpan<SparseEntry> Read(Extent extent)
    {
        if (_row.Length < extent.Entries)
            _row = new SparseEntry[extent.Entries];

        var row = _row.AsSpan(0, extent.Entries);
        MoveTo(extent.Offset);
        _file.ReadExactly(MemoryMarshal.AsBytes(row));
        return row;
    }

    public void Dispose() => _file.Dispose();

    private void MoveTo(long offset)
    {
        // Every seek flushes the written bytes.
        if (_file.Position != offset)
            _file.Seek(offset, SeekOrigin.Begin);
    }

    /// <summary>A row's first byte, and its number of entries.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal readonly record struct Extent(long Offset, int Entries);
}
