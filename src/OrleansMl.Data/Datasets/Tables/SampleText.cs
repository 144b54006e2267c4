using OrleansMl.Core.Datasets.Normalization;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>A sample from the start of a file for layout detection: about a hundred lines or more, if their length permits.</summary>
internal sealed class SampleText
{
    private const int MinLength = 1 << 16;
    private const int MaxLength = 1 << 20;
    private const int Lines = 100;

    /// <summary>The maximum number of characters read to diagnose a malformed first record.</summary>
    public const int LongestRecord = 4 << 20;

    private readonly string _name;
    private readonly string _text;
    private readonly bool _ended;
    private readonly bool _countsRecordsAsLines;

    /// <param name="name">The file's name, for messages.</param>
    /// <param name="text">The text from its start; disposed after reading.</param>
    public SampleText(string name, TextReader text)
    {
        _name = name;
        using var decoded = text;
        _countsRecordsAsLines = text is RecordText;
        var buffer = new char[MinLength];
        var length = 0;
        while (!_ended)
        {
            if (buffer.Length - length < 2)
            {
                if (length >= MaxLength || buffer.AsSpan(0, length).Count('\n') > Lines)
                    break;
                Array.Resize(ref buffer, 2 * buffer.Length);
            }
            var read = decoded.Read(buffer.AsSpan(length));
            length += read;
            _ended = read == 0;
        }
        _text = new string(buffer, 0, length);
    }

    /// <summary>Returns a line by zero-based index, without its line ending; null past the last.</summary>
    public string? Line(int number)
    {
        using var reader = new StringReader(_text);
        for (; number > 0 && reader.ReadLine() is not null; number--) { }
        return reader.ReadLine();
    }

    /// <summary>Parses the first records with a separator, stopping at a malformed one. Omits a record that the sample may have truncated.</summary>
    public List<SampleRecord> Read(
        char separator,
        int skippedLines,
        out bool malformed,
        bool ignoresQuotes = false
    )
    {
        using var reader = new RecordReader(
            new StringReader(_text),
            _name,
            separator,
            Math.Max(1024, _text.Length + 2)
        )
        {
            CountsRecordsAsLines = _countsRecordsAsLines,
            IgnoresQuotes = ignoresQuotes,
        };
        reader.SkipLines(skippedLines);
        var records = new List<SampleRecord>();
        bool? read = true;
        while (records.Count < Lines && (read = reader.TryRead(out _)) == true)
        {
            var cells = new string[reader.Count];
            for (var i = 0; i < cells.Length; i++)
                cells[i] = PlainText.Of(reader[i].Trim());
            records.Add(new SampleRecord(reader.Line, cells));
        }
        malformed = read is null && _ended;
        if (read == false && !_ended && records.Count > 1)
            records.RemoveAt(records.Count - 1);
        return records;
    }
}
