using System.IO.MemoryMappedFiles;
using Microsoft.Win32.SafeHandles;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>
/// Rows of equal size in a temporary file. Only one window of the file is mapped at a time, because mapped pages count as resident memory.
/// Not thread-safe.
/// </summary>
internal sealed unsafe class SpillFile : IDisposable
{
    private const int WindowRows = 8_192;
    private const int MaxWindowBytes = 2 << 20;

    private readonly SafeFileHandle _file;
    private readonly MemoryMappedFile _mapping;
    private readonly long _rows;
    private readonly int _rowBytes;
    private readonly int _windowRows;
    private MemoryMappedViewAccessor? _view;
    private byte* _window;
    private int _first;
    private int _count;

    /// <summary>Creates a file of zeros, which is deleted when it is closed.</summary>
    /// <exception cref="IOException">The disk is too full.</exception>
    public SpillFile(SpillDirectory directory, string path, long rows, int rowBytes)
    {
        Directory = directory;
        _rows = rows;
        _rowBytes = rowBytes;
        _windowRows = Math.Clamp(MaxWindowBytes / rowBytes, 1, WindowRows);

        // The space is reserved now: a write to a mapped page of a full disk would kill the process.
        _file = File.OpenHandle(
            path,
            FileMode.Create,
            FileAccess.ReadWrite,
            FileShare.None,
            FileOptions.DeleteOnClose,
            preallocationSize: rows * rowBytes
        );
        _mapping = MemoryMappedFile.CreateFromFile(
            _file,
            mapName: null,
            rows * rowBytes,
            MemoryMappedFileAccess.ReadWrite,
            HandleInheritability.None,
            leaveOpen: true
        );
    }

    /// <summary>The directory that created the file.</summary>
    public SpillDirectory Directory { get; }

    /// <summary>Returns a row to read or write. The span is valid until the next call.</summary>
    public Span<T> Row<T>(int row, int width)
        where T : unmanaged
    {
        if ((uint)(row - _first) >= (uint)_count)
            MoveTo(row);
        return new Span<T>(_window + ((long)(row - _first) * _rowBytes), width);
    }

    /// <summary>Reads consecutive rows without moving the window.</summary>
    public void Read(int first, Span<byte> destination)
    {
        var offset = (long)first * _rowBytes;
        while (!destination.IsEmpty)
        {
            var read = RandomAccess.Read(_file, destination, offset);
            if (read == 0)
                throw new EndOfStreamException("A temporary file of training rows was truncated.");
            destination = destination[read..];
            offset += read;
        }
    }

    /// <summary>Unmaps the window until the next row is requested.</summary>
    public void Release()
    {
        // Closing the handle first keeps the view from waiting until its pages are on disk.
        _view?.SafeMemoryMappedViewHandle.Dispose();
        _view?.Dispose();
        _view = null;
        _count = 0;
    }

    public void Dispose()
    {
        Release();
        _mapping.Dispose();
        _file.Dispose();
    }

    private void MoveTo(int row)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(row);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(row, _rows);
        Release();
        Directory.Heartbeat();

        var first = row - (row % _windowRows);
        var count = (int)Math.Min(_windowRows, _rows - first);
        _view = _mapping.CreateViewAccessor((long)first * _rowBytes, (long)count * _rowBytes);
        _window =
            (byte*)_view.SafeMemoryMappedViewHandle.DangerousGetHandle() + _view.PointerOffset;
        _first = first;
        _count = count;
    }
}
