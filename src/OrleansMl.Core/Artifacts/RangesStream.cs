namespace OrleansMl.Core.Artifacts;

/// <summary>Reads ranges of a seekable stream one after another. It does not own that stream.</summary>
public sealed class RangesStream(Stream source, IReadOnlyList<(long Offset, long Bytes)> ranges)
    : ForwardStream
{
    private int _index;
    private long _consumed;

    /// <inheritdoc/>
    public override int Read(Span<byte> buffer)
    {
        while (_index < ranges.Count && _consumed == ranges[_index].Bytes)
        {
            _index = _index + 1;
            _consumed = 0;
        }
        if (_index == ranges.Count || buffer.IsEmpty)
            return 0;

        var (offset, bytes) = ranges[_index];
        var count = (int)Math.Min(buffer.Length, bytes - _consumed);
        source.Position = offset + _consumed;
        source.ReadExactly(buffer[..count]);
        _consumed += count;
        return count;
    }
}
