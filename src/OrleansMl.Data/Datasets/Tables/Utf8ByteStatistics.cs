using System.Buffers;
using System.Text;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Counts valid UTF-8 sequences among non-ASCII bytes and characterizes the invalid ones.</summary>
internal sealed class Utf8ByteStatistics
{
    private long _offset;
    private long _lines = 1;
    private long _adjacentBadBytes;
    private long _lastBad = -2;
    private bool _undefined;

    /// <summary>The number of valid multibyte sequences.</summary>
    public long Good { get; private set; }

    /// <summary>The number of invalid bytes.</summary>
    public long Bad { get; private set; }

    public byte FirstBad { get; private set; }

    public long FirstBadAt { get; private set; }

    public long FirstBadLine { get; private set; }

    /// <summary>Whether the end of the file was reached.</summary>
    public bool Ended { get; private set; }

    /// <summary>Whether the only error is a truncated final sequence.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Whether Windows-1252 is plausible. Its accented letters occur singly among ASCII; runs or undefined bytes indicate another encoding.</summary>
    public bool FitsWindows1252 =>
        !_undefined && (_adjacentBadBytes < 3 || _adjacentBadBytes * 3 < Bad);

    /// <summary>Adds bytes and returns the length of any incomplete trailing sequence.</summary>
    public int Add(ReadOnlySpan<byte> bytes, bool ended)
    {
        Ended = ended;
        var at = 0;
        while (true)
        {
            var next = bytes[at..].IndexOfAnyExceptInRange((byte)0, (byte)0x7F);
            if (next < 0)
            {
                at = bytes.Length;
                break;
            }
            at += next;
            var status = Rune.DecodeFromUtf8(bytes[at..], out _, out var length);
            if (status == OperationStatus.NeedMoreData && !ended)
                break;
            if (status == OperationStatus.Done)
                Good++;
            else
            {
                if (Bad == 0)
                {
                    FirstBad = bytes[at];
                    FirstBadAt = _offset + at;
                    FirstBadLine = _lines + bytes[..at].Count((byte)'\n');
                    IsCut =
                        status == OperationStatus.NeedMoreData
                        && length > 0
                        && bytes.Length - at < 4;
                }
                else
                    IsCut = false;
                length = 1;
                AddBad(bytes[at], _offset + at);
            }
            at += length;
        }
        _lines += bytes[..at].Count((byte)'\n');
        _offset += at;
        return bytes.Length - at;
    }

    private void AddBad(byte value, long at)
    {
        Bad++;
        _undefined |= value is 0x81 or 0x8D or 0x8F or 0x90 or 0x9D;
        if (at == _lastBad + 1)
            _adjacentBadBytes++;
        _lastBad = at;
    }
}
