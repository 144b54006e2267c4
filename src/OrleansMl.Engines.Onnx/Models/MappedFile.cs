using System.IO.MemoryMappedFiles;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>A memory-mapped file, paged in on demand.</summary>
internal sealed unsafe class MappedFile : IDisposable
{
    private readonly MemoryMappedFile? _file;
    private readonly MemoryMappedViewAccessor? _view;
    private readonly byte* _bytes;
    private readonly int _length;

    /// <summary>Opens a file of less than 2 GiB.</summary>
    public MappedFile(string path)
    {
        _length = checked((int)new FileInfo(path).Length);
        // An empty file can't be mapped.
        if (_length == 0)
            return;
        _file = MemoryMappedFile.CreateFromFile(
            path,
            FileMode.Open,
            mapName: null,
            0,
            MemoryMappedFileAccess.Read
        );
        _view = _file.CreateViewAccessor(0, _length, MemoryMappedFileAccess.Read);
        _view.SafeMemoryMappedViewHandle.AcquirePointer(ref _bytes);
    }

    /// <summary>The file's content, valid until disposal.</summary>
    public ReadOnlySpan<byte> Bytes => new(_bytes, _length);

    /// <summary>The address of the content, which is read-only.</summary>
    public nint Address => (nint)_bytes;

    public void Dispose()
    {
        _view?.SafeMemoryMappedViewHandle.ReleasePointer();
        _view?.Dispose();
        _file?.Dispose();
    }
}
