using System.Text;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>Renders another format's records as CSV, so that they get the same parsing and type inference as text tables. Not thread-safe.</summary>
internal abstract class RecordText : TextReader
{
    public const char Separator = ',';

    private readonly StringBuilder _record = new();
    private int _at;

    public sealed override int Read(char[] buffer, int index, int count) =>
        Read(buffer.AsSpan(index, count));

    public sealed override int Read(Span<char> buffer)
    {
        while (_at == _record.Length)
        {
            _record.Clear();
            _at = 0;
            if (!Write(_record))
                return 0;
        }
        var count = Math.Min(buffer.Length, _record.Length - _at);
        _record.CopyTo(_at, buffer, count);
        _at += count;
        return count;
    }

    /// <summary>Writes the next record, including its line ending. Returns false at the end.</summary>
    protected abstract bool Write(StringBuilder record);

    /// <summary>Ends a record that began at <paramref name="start"/>. A lone missing value gets quotes, which distinguish it from a blank line.</summary>
    protected static void EndRecord(StringBuilder record, int start) =>
        record.Append(record.Length == start ? "\"\"\n" : "\n");

    /// <summary>Writes a string, quoting it if necessary.</summary>
    protected static void AppendText(StringBuilder record, string text, bool inQuotes)
    {
        if (!inQuotes && text.AsSpan().IndexOfAny(",\"\r\n") < 0)
            record.Append(text);
        else
            record
                .Append('"')
                .Append(text)
                .Replace("\"", "\"\"", record.Length - text.Length, text.Length)
                .Append('"');
    }

    /// <summary>Writes a number, padding three decimals to four so that 1.250 cannot be read as 1250.</summary>
    protected static void AppendNumber(StringBuilder record, ReadOnlySpan<char> number)
    {
        record.Append(number);
        var point = number.IndexOf('.');
        if (point >= 0 && number.Length - point == 4 && number.IndexOfAny('e', 'E') < 0)
            record.Append('0');
    }
}
