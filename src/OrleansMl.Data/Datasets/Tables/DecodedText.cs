using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Decodes a source file. Invalid bytes are rejected with their location, never replaced. Not thread-safe.</summary>
internal sealed class DecodedText : TextReader
{
    private readonly DatasetSourceFile _file;
    private readonly SourceStream _source;
    private readonly FileEncoding _form;
    private readonly Decoder _decoder;
    private readonly byte[] _bytes = new byte[1 << 16];
    private int _start;
    private int _end;
    private long _offset;
    private bool _ended;
    private bool _flushed;

    public DecodedText(DatasetSourceFile file, FileEncoding form)
    {
        _file = file;
        _form = form;
        _decoder = form.Encoding.GetDecoder();
        _source = new SourceStream(file);
        Fill();
        _start = Math.Min(form.MarkLength, _end);
    }

    public long FilePosition => _source.FilePosition;

    public override int Read(char[] buffer, int index, int count) =>
        Read(buffer.AsSpan(index, count));

    /// <summary>Reads characters, returning 0 at the end. The buffer must hold at least two.</summary>
    public override int Read(Span<char> buffer)
    {
        while (!_flushed)
        {
            if (_start == _end && !_ended)
                Fill();
            var written = Decode(buffer);
            if (written > 0)
                return written;
        }
        return 0;
    }

    protected override void Dispose(bool disposing)
    {
        _source.Dispose();
        base.Dispose(disposing);
    }

    private int Decode(Span<char> buffer)
    {
        int read,
            written;
        bool completed;
        try
        {
            _decoder.Convert(
                _bytes.AsSpan(_start, _end - _start),
                buffer,
                _ended,
                out read,
                out written,
                out completed
            );
        }
        catch (DecoderFallbackException e)
        {
            throw CreateError(_start + e.Index, e);
        }
        var zero = buffer[..written].IndexOf('\0');
        if (zero >= 0)
            throw CreateError(_start + _form.Encoding.GetByteCount(buffer[..zero]), error: null);
        _start += read;
        _flushed = _ended && completed && _start == _end;
        return written;
    }

    private void Fill()
    {
        _offset += _end;
        _start = 0;
        _end = _source.Read(_bytes);
        _ended = _end < _bytes.Length;
    }

    private InvalidInputException CreateError(int at, DecoderFallbackException? error)
    {
        var place = Math.Max(0, _offset + at);
        return StrictText.AskForEncoding(
            StrictText.Describe(_file.Name, _form.Encoding, error, place, LineOf(place))
        );
    }

    // Count lines only on error, to avoid slowing every read.
    private long LineOf(long place)
    {
        using var stream = new SourceStream(_file);
        var buffer = new byte[1 << 16];
        var line = 1L;
        while (stream.ContentRead < place)
        {
            var read = stream.Read(
                buffer.AsSpan(0, (int)Math.Min(buffer.Length, place - stream.ContentRead))
            );
            if (read == 0)
                break;
            line += buffer.AsSpan(0, read).Count((byte)'\n');
        }
        return line;
    }
}
