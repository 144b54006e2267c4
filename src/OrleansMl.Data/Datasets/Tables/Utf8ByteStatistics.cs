using System.Buffers;
using System.Text;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Counts which bytes beyond ASCII are letters of UTF-8, and what the others look like.</summary>
internal sealed class Utf8ByteStatistics
{
    private long _offset;
    private long _lines = 1;
    private long _beside;
    private long _lastBad = -2;
    private bool _undefined;

    /// <summary>Letters of two bytes and more.</summary>
    public long Good { get; private set; }

    /// <summary>Bytes that belong to none.</summary>
    public long Bad { get; private set; }

    public byte FirstBad { get; private set; }

    public long FirstBadAt { get; private set; }

    public long FirstBadLine { get; private set; }

    /// <summary>Whether the end of the file was reached.</summary>
    public bool Ended { get; private set; }

    /// <summary>Whether all that is wrong is that the last letter lacks its end.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Western letters stand alone among those of ASCII; where they stand side by side, or are no letters there, it is another encoding.</summary>
    public bool FitsWindows1252 => !_undefined && (_beside < 3 || _beside * 3 < Bad);

    /// <summary>Takes more bytes; returns how many at their end wait for those that follow.</summary>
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
                    (FirstBad, FirstBadAt) = (bytes[at], _offset + at);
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
            _beside++;
        _lastBad = at;
    }
}
