namespace OrleansMl.Core.OnnxFiles;

/// <summary>Reads a seekable stream at any position. Its buffer spares a call to the stream for each of a tree ensemble's millions of fields.</summary>
internal sealed class FileWindow(Stream stream)
{
    private const int PayloadBits = 7;
    private const int PayloadMask = 0x7F;
    private const int ContinuationBit = 0x80;

    private readonly byte[] _buffer = new byte[4 << 10];
    private long _start;
    private int _count;

    public Stream Stream => stream;

    /// <summary>Reads a variable-length integer that must end by <paramref name="end"/>, and advances past it.</summary>
    public long ReadVarint(ref long position, long end)
    {
        long value = 0;
        for (var shift = 0; shift < 64; shift += PayloadBits)
        {
            if (position >= end)
                throw new InvalidDataException($"it is truncated at byte {end:N0}.");

            if ((ulong)(position - _start) >= (ulong)_count)
                MoveTo(position);
            var part = _buffer[position++ - _start];
            value |= (long)(part & PayloadMask) << shift;
            if (part < ContinuationBit)
                return value;
        }

        throw new InvalidDataException(
            $"it is not a valid protobuf message: the number before byte {position:N0} is too long."
        );
    }

    public byte[] Read(long position, long length)
    {
        if (position >= _start && position + length <= _start + _count)
            return _buffer.AsSpan((int)(position - _start), (int)length).ToArray();

        var bytes = new byte[length];
        stream.Position = position;
        stream.ReadExactly(bytes);
        return bytes;
    }

    private void MoveTo(long position)
    {
        _count = 0;
        _start = position;
        stream.Position = position;
        _count = stream.ReadAtLeast(_buffer, 1);
    }
}
