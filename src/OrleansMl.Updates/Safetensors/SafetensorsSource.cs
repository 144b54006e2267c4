using Microsoft.Win32.SafeHandles;
using static System.FormattableString;

namespace OrleansMl.Updates.Safetensors;

/// <summary>Random access to a safetensors file in memory or on disk. Only the header is loaded. Supports concurrent reads.</summary>
public sealed class SafetensorsSource : IDisposable
{
    private readonly SafeFileHandle? _file;

    private SafetensorsSource(
        SafetensorsHeader header,
        ReadOnlyMemory<byte> content,
        SafeFileHandle? file
    )
    {
        Header = header;
        Content = content;
        _file = file;
    }

    /// <summary>The file's header.</summary>
    public SafetensorsHeader Header { get; }

    /// <summary>Whether all bytes are in memory, in <see cref="Content"/>.</summary>
    public bool InMemory => _file is null;

    /// <summary>The entire file if it is in memory; otherwise empty.</summary>
    public ReadOnlyMemory<byte> Content { get; }

    /// <summary>Opens a file in memory. The content must not change while it is in use.</summary>
    /// <param name="content">The whole file.</param>
    /// <param name="mostHeaderBytes">The maximum header size, for untrusted files.</param>
    /// <exception cref="InvalidDataException">The content is not valid safetensors; the message says why.</exception>
    public static SafetensorsSource Of(
        ReadOnlyMemory<byte> content,
        long mostHeaderBytes = long.MaxValue
    )
    {
        var span = content.Span;
        var header = SafetensorsReader.HeaderBytes(
            span[..Math.Min(8, span.Length)],
            span.Length,
            mostHeaderBytes
        );
        return new(
            SafetensorsReader.ReadHeader(span.Slice(8, header), span.Length - 8 - header),
            content,
            null
        );
    }

    /// <summary>Opens a file on disk.</summary>
    /// <exception cref="InvalidDataException">The file is not valid safetensors; the message gives the path and reason.</exception>
    public static SafetensorsSource Open(string path)
    {
        var file = File.OpenHandle(path, options: FileOptions.RandomAccess);
        try
        {
            return Of(file);
        }
        catch (InvalidDataException error)
        {
            file.Dispose();
            throw new InvalidDataException(
                $"{Path.GetFileName(path)} is not a valid safetensors file: {error.Message}",
                error
            );
        }
    }

    /// <summary>Reads from an open file and takes ownership of the handle.</summary>
    /// <param name="file">A seekable file, at any position.</param>
    /// <param name="mostHeaderBytes">The maximum header size, for untrusted files.</param>
    /// <exception cref="InvalidDataException">The file is not valid safetensors; the message says why. The handle stays open.</exception>
    public static SafetensorsSource Of(SafeFileHandle file, long mostHeaderBytes = long.MaxValue)
    {
        ArgumentNullException.ThrowIfNull(file);
        var bytes = RandomAccess.GetLength(file);
        Span<byte> length = stackalloc byte[(int)Math.Min(8, bytes)];
        ReadExactly(file, length, 0);
        var header = new byte[SafetensorsReader.HeaderBytes(length, bytes, mostHeaderBytes)];
        ReadExactly(file, header, 8);
        return new(
            SafetensorsReader.ReadHeader(header, bytes - 8 - header.Length),
            ReadOnlyMemory<byte>.Empty,
            file
        );
    }

    /// <summary>An array's entry, or null.</summary>
    public SafetensorsEntry? Find(string name) =>
        Header.Entries.FirstOrDefault(entry => entry.Name == name);

    /// <summary>Reads a part of an array.</summary>
    /// <param name="entry">An entry of this file.</param>
    /// <param name="offset">The byte offset within the array.</param>
    /// <param name="into">The buffer, which is filled completely.</param>
    /// <exception cref="ArgumentOutOfRangeException">The range extends past the array's end.</exception>
    public void Read(SafetensorsEntry entry, long offset, Span<byte> into)
    {
        ArgumentNullException.ThrowIfNull(entry);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            offset,
            entry.End - entry.Begin - into.Length
        );
        var place = Header.DataOffset + entry.Begin + offset;
        if (_file is null)
            Content.Span.Slice((int)place, into.Length).CopyTo(into);
        else
            ReadExactly(_file, into, place);
    }

    /// <summary>Reads all bytes before the data section.</summary>
    internal byte[] ReadHeaderBytes()
    {
        var bytes = new byte[Header.DataOffset];
        if (_file is null)
            Content.Span[..bytes.Length].CopyTo(bytes);
        else
            ReadExactly(_file, bytes, 0);
        return bytes;
    }

    /// <summary>Closes the file on disk, if there is one.</summary>
    public void Dispose() => _file?.Dispose();

    private static void ReadExactly(SafeFileHandle file, Span<byte> into, long place)
    {
        while (into.Length > 0)
        {
            var read = RandomAccess.Read(file, into, place);
            if (read == 0)
                throw new EndOfStreamException(
                    Invariant($"The file ends at byte {place}; expected {into.Length} more bytes.")
                );
            into = into[read..];
            place += read;
        }
    }
}
