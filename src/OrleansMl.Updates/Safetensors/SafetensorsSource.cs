using Microsoft.Win32.SafeHandles;

namespace OrleansMl.Updates.Safetensors;

/// <summary>
/// A safetensors file of which parts are read: in memory, or on disk. Only its header is held. Reads may come from several
/// threads at once.
/// </summary>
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

    /// <summary>What the file says of itself.</summary>
    public SafetensorsHeader Header { get; }

    /// <summary>Whether all bytes are in memory, in <see cref="Content"/>.</summary>
    public bool InMemory => _file is null;

    /// <summary>The whole file where it is in memory; else empty.</summary>
    public ReadOnlyMemory<byte> Content { get; }

    /// <summary>Reads bytes in memory, which must not change as long as this is used.</summary>
    /// <param name="content">The whole file.</param>
    /// <param name="mostHeaderBytes">A longer header is refused: for files of strangers.</param>
    /// <exception cref="InvalidDataException">It is no sound file; the message says why.</exception>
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
    /// <exception cref="InvalidDataException">It is no sound file; the message names it and says why.</exception>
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

    /// <summary>Reads an open file, which this closes with itself.</summary>
    /// <param name="file">Seekable; its position doesn't matter.</param>
    /// <param name="mostHeaderBytes">A longer header is refused: for files of strangers.</param>
    /// <exception cref="InvalidDataException">It is no sound file; the message says why. The file stays open.</exception>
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
    /// <param name="entry">One of this file's.</param>
    /// <param name="offset">The part's first byte in the array.</param>
    /// <param name="into">Filled whole.</param>
    /// <exception cref="ArgumentOutOfRangeException">The part goes past the array's end.</exception>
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

    /// <summary>All that stands before the arrays.</summary>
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
                    $"The file ends at byte {place}; expected {into.Length} more bytes."
                );
            into = into[read..];
            place += read;
        }
    }
}
