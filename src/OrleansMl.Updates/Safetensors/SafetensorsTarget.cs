using Microsoft.Win32.SafeHandles;

namespace OrleansMl.Updates.Safetensors;

/// <summary>Writes a safetensors file in slices, concurrently and in any order. Unwritten bytes are 0.</summary>
public sealed class SafetensorsTarget : IDisposable
{
    private readonly SafeFileHandle _file;

    private SafetensorsTarget(SafetensorsHeader header, SafeFileHandle file)
    {
        Header = header;
        _file = file;
    }

    /// <summary>The file's header.</summary>
    public SafetensorsHeader Header { get; }

    /// <summary>Creates a file.</summary>
    /// <param name="path">The output path, overwritten if it exists.</param>
    /// <param name="arrays">The arrays, in order.</param>
    /// <param name="metadata">Arbitrary string metadata.</param>
    public static SafetensorsTarget Create(
        string path,
        IEnumerable<(string Name, SafetensorsType Type, IReadOnlyList<long> Shape)> arrays,
        IReadOnlyDictionary<string, string>? metadata = null
    )
    {
        var header = SafetensorsHeader.Of(arrays, metadata ?? new Dictionary<string, string>());
        return Create(path, header, SafetensorsWriter.Header(header));
    }

    /// <summary>Creates a file with a byte-for-byte copy of another's header, so that equal data gives an equal hash regardless of the original's writer.</summary>
    /// <param name="path">The output path, overwritten if it exists.</param>
    /// <param name="like">The file whose header is copied.</param>
    public static SafetensorsTarget Create(string path, SafetensorsSource like)
    {
        ArgumentNullException.ThrowIfNull(like);
        return Create(path, like.Header, like.ReadHeaderBytes());
    }

    /// <summary>Writes a part of an array.</summary>
    /// <param name="entry">An entry of this file.</param>
    /// <param name="offset">The byte offset within the array.</param>
    /// <param name="bytes">The data, which must not extend past the array's end.</param>
    public void Write(SafetensorsEntry entry, long offset, ReadOnlySpan<byte> bytes)
    {
        ArgumentNullException.ThrowIfNull(entry);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            offset,
            entry.End - entry.Begin - bytes.Length
        );
        RandomAccess.Write(_file, bytes, Header.DataOffset + entry.Begin + offset);
    }

    /// <summary>Closes the file.</summary>
    public void Dispose() => _file.Dispose();

    private static SafetensorsTarget Create(string path, SafetensorsHeader header, byte[] first)
    {
        var file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        try
        {
            RandomAccess.SetLength(file, header.FileBytes);
            RandomAccess.Write(file, first, 0);
            return new SafetensorsTarget(header, file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }
}
