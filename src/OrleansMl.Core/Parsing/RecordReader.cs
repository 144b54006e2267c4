using OrleansMl.Contracts;
using OrleansMl.Updates.Values;
using static System.FormattableString;

namespace OrleansMl.Core.Parsing;

/// <summary>
/// Splits text into records and fields. Quoted fields may follow spaces and contain line breaks; unquoted fields are trimmed; empty records are
/// skipped. Memory is bounded by the longest record. Not thread-safe.
/// </summary>
public sealed class RecordReader : IDisposable
{
    /// <summary>No separator: each line is one value.</summary>
    public const char None = '\0';

    private const char FullWidth = '\uFF00';
    private const int InitialBufferSize = 1 << 16;

    private readonly TextReader _text;
    private readonly string _name;
    private readonly char _separator;
    private readonly int _longest;
    private char[] _buffer;
    private Field[] _fields = new Field[16];
    private int _start;
    private int _end;
    private long _nextLine = 1;
    private bool _ended;

    /// <param name="text">The reader, which this instance disposes.</param>
    /// <param name="name">The file's name, for messages.</param>
    /// <param name="separator">The field separator, or <see cref="None"/>. A space matches any run of spaces and tabs.</param>
    /// <param name="longest">The maximum record length in characters.</param>
    public RecordReader(TextReader text, string name, char separator, int longest)
    {
        _text = text;
        _name = name;
        _separator = separator;
        _longest = longest;
        _buffer = new char[Math.Min(InitialBufferSize, longest)];
    }

    private enum Parsed
    {
        Record,
        Blank,
        Cut,
        Malformed,
    }

    /// <summary>Whether each record counts as one line even if its values contain line breaks, as in a table that was converted from another format.</summary>
    public bool CountsRecordsAsLines { get; init; }

    /// <summary>Whether quoted fields stay exactly as written, and a record of empty quoted fields counts as one with a value.</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>Whether quotes are ordinary characters, so that a field cannot contain a separator or a line break.</summary>
    public bool IgnoresQuotes { get; init; }

    /// <summary>Whether records without any value, including blank lines, are returned instead of skipped.</summary>
    public bool ReturnsEmptyRecords { get; init; }

    /// <summary>Whether the current record has no value.</summary>
    public bool IsEmpty { get; private set; }

    /// <summary>Fields of the current record.</summary>
    public int Count { get; private set; }

    /// <summary>The one-based starting line of the current record.</summary>
    public long Line { get; private set; }

    /// <summary>Whether a quoted field of the current record contains a line break.</summary>
    public bool SpansLines => _nextLine > Line + 1;

    /// <summary>An unquoted field of the current record, valid until the next read.</summary>
    public ReadOnlySpan<char> this[int field]
    {
        get
        {
            ref readonly var found = ref _fields[field];
            return _buffer.AsSpan(found.Start, found.Length);
        }
    }

    public bool IsQuoted(int field) => _fields[field].IsQuoted;

    /// <summary>A field with the spaces around it. Those outside quotes never belong to the value.</summary>
    public ReadOnlySpan<char> Untrimmed(int field) =>
        _fields[field] is { IsQuoted: false, Length: > 0 } found
            ? _buffer.AsSpan(found.Start - found.Before, found.Before + found.Length + found.After)
            : this[field];

    /// <summary>Whether spaces separate a field from the separator before it.</summary>
    public bool IsIndented(int field) => _fields[field].Before > 0;

    /// <summary>Advances to the next non-empty record. Returns false at the end.</summary>
    public bool Read() => TryRead(out var problem) ?? throw new InvalidInputException(problem!);

    /// <summary>Like <see cref="Read"/>, but returns null and the problem if the text is malformed.</summary>
    public bool? TryRead(out string? problem)
    {
        problem = null;
        while (true)
        {
            if (_start == _end && !Fill())
                return false;
            Line = _nextLine;
            var parsed = Parse();
            switch (parsed)
            {
                case Parsed.Record:
                case Parsed.Blank when ReturnsEmptyRecords:
                    IsEmpty = parsed is Parsed.Blank;
                    return true;
                case Parsed.Blank:
                case Parsed.Cut when Fill():
                    break;
                case Parsed.Cut:
                    problem = Invariant(
                        $"{_name}, line {Line}: expected a record of at most {_longest} characters (Data:MaxRecordLength), got a longer one. Check for an unclosed quote."
                    );
                    return null;
                default:
                    problem = Invariant(
                        $"{_name}, line {Line}: a quoted field does not end correctly: expected a delimiter or the end of the line after a closing quote. Check for an unclosed quote. A quote inside a value must be doubled."
                    );
                    return null;
            }
        }
    }

    /// <summary>Skips lines without parsing them.</summary>
    public void SkipLines(int count)
    {
        for (; count > 0; count--)
        {
            int length;
            while (
                (length = _buffer.AsSpan(_start, _end - _start).IndexOfAny('\n', '\r')) < 0
                || (_buffer[_start + length] == '\r' && _start + length + 1 == _end && !_ended)
            )
            {
                // Only the end of a long line matters.
                if (length < 0)
                    _start = _end;
                if (!Fill() && length < 0)
                    return;
            }
            _start += length;
            _start += IsLineFeed(_start + 1) && _buffer[_start] == '\r' ? 2 : 1;
            _nextLine++;
        }
    }

    public void Dispose() => _text.Dispose();

    private Parsed Parse()
    {
        var text = _buffer.AsSpan(0, _end);
        var at = _start;
        var lines = 1;
        var hasValue = false;
        var escaped = false;
        Count = 0;

        // Files that were joined keep their byte order marks.
        if (text[at..].StartsWith('\uFEFF'))
            at++;

        while (true)
        {
            var begin = at;
            at = SkipSpaces(text, at);
            var before = _separator == ' ' ? 0 : at - begin;
            if (Count == _fields.Length)
                Array.Resize(ref _fields, 2 * Count);
            ref var field = ref _fields[Count];
            if (at < text.Length && text[at] == '"' && !IgnoresQuotes)
            {
                field = new Field(at + 1, 0, IsQuoted: true, IsEscaped: false, before, After: 0);
                if (!FindClosingQuote(text, ref field, ref lines))
                    return _ended ? Parsed.Malformed : Parsed.Cut;
                at = SkipSpaces(text, field.Start + field.Length + 1);
                if (at == text.Length ? !_ended : !EndsField(text, at))
                    return at == text.Length ? Parsed.Cut : Parsed.Malformed;
                if (!IsVerbatim && field.Length > 0 && text[field.Start] > FullWidth)
                    ValueText.NarrowNumber(text.Slice(field.Start, field.Length));
                escaped |= field.IsEscaped;
                hasValue |= IsVerbatim || field.Length > 0;
            }
            else
            {
                var length =
                    _separator == ' '
                        ? text[at..].IndexOfAny(" \t\r\n")
                        : text[at..].IndexOfAny(_separator, '\n', '\r');
                if (length < 0)
                {
                    if (!_ended)
                        return Parsed.Cut;
                    length = text.Length - at;
                }
                var value = length;
                while (value > 0 && IsSpace(text[at + value - 1]))
                    value--;
                if (value > 0 && text[at] > FullWidth)
                    ValueText.NarrowNumber(text.Slice(at, value));
                field = new Field(
                    at,
                    value,
                    IsQuoted: false,
                    IsEscaped: false,
                    before,
                    length - value
                );
                hasValue |= value > 0;
                at += length;
            }
            Count++;
            if (_separator == ' ')
                at = SkipSpaces(text, at);
            if (at < text.Length && text[at] is not ('\n' or '\r'))
            {
                if (_separator != ' ')
                    at++;
                continue;
            }
            if (at < text.Length)
            {
                if (text[at] == '\r' && at + 1 == text.Length && !_ended)
                    return Parsed.Cut;
                at += text[at] == '\r' && IsLineFeed(at + 1) ? 2 : 1;
            }
            else if (!_ended)
                return Parsed.Cut;
            _start = at;
            _nextLine += CountsRecordsAsLines ? 1 : lines;
            if (escaped)
                Unescape();
            // A lone missing value is quoted to distinguish it from an empty line.
            return hasValue || (Count == 1 && _fields[0].IsQuoted) ? Parsed.Record : Parsed.Blank;
        }
    }

    // Finds a quoted field's closing quote, past the doubled ones.
    private static bool FindClosingQuote(ReadOnlySpan<char> text, ref Field field, ref int lines)
    {
        var at = field.Start;
        while (true)
        {
            var quote = text[at..].IndexOf('"');
            if (quote < 0)
                return false;
            var part = text.Slice(at, quote);
            var ends = part.Count('\n');
            lines += ends > 0 ? ends : part.Count('\r');
            at += quote;
            if (at + 1 >= text.Length || text[at + 1] != '"')
                break;
            field = field with { IsEscaped = true };
            at += 2;
        }
        field = field with { Length = at - field.Start };
        return true;
    }

    // Call only once the record is complete, since a partial record may be parsed again.
    private void Unescape()
    {
        for (var i = 0; i < Count; i++)
        {
            ref var field = ref _fields[i];
            if (!field.IsEscaped)
                continue;
            var from = field.Start;
            var to = field.Start;
            var end = field.Start + field.Length;
            while (from < end)
            {
                var letter = _buffer[from++];
                _buffer[to++] = letter;
                if (letter == '"')
                    from++;
            }
            field = field with { Length = to - field.Start };
        }
    }

    private bool EndsField(ReadOnlySpan<char> text, int at) =>
        text[at] == _separator
        || text[at] is '\n' or '\r'
        || (_separator == ' ' && IsSpace(text[at - 1]));

    private int SkipSpaces(ReadOnlySpan<char> text, int at)
    {
        while (
            at < text.Length && IsSpace(text[at]) && (text[at] != _separator || _separator == ' ')
        )
            at++;
        return at;
    }

    private static bool IsSpace(char letter) =>
        letter is ' ' or '\t' || (letter >= 0x80 && char.IsWhiteSpace(letter));

    private bool IsLineFeed(int at) => at < _end && _buffer[at] == '\n';

    /// <summary>Refills the buffer, keeping the current record. Returns false at the end of input or if the buffer is full.</summary>
    private bool Fill()
    {
        if (_ended)
            return false;
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        _end -= _start;
        _start = 0;
        // Leave space for a whole surrogate pair.
        if (_buffer.Length - _end < 2)
        {
            if (_buffer.Length == _longest)
                return false;
            Array.Resize(ref _buffer, (int)Math.Min(2L * _buffer.Length, _longest));
        }
        while (_buffer.Length - _end >= 2 && !_ended)
        {
            var read = _text.Read(_buffer.AsSpan(_end));
            _end += read;
            _ended = read == 0;
        }
        return true;
    }

    private readonly record struct Field(
        int Start,
        int Length,
        bool IsQuoted,
        bool IsEscaped,
        int Before,
        int After
    );
}
