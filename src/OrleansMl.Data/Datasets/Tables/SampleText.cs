using OrleansMl.Core.Datasets.Normalization;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>A file's beginning: some hundred lines where its lines allow, to find out its form.</summary>
internal sealed class SampleText
{
    private const int Least = 1 << 16;
    private const int Most = 1 << 20;
    private const int Lines = 100;

    /// <summary>Characters of a first record that is looked at for what is wrong with it.</summary>
    public const int LongestRecord = 4 << 20;

    private readonly string _name;
    private readonly string _text;
    private readonly bool _ended;
    private readonly bool _isRecordALine;

    /// <summary>Reads it.</summary>
    /// <param name="name">The file's name, for messages.</param>
    /// <param name="text">Its text from the beginning; disposed when it is read.</param>
    public SampleText(string name, TextReader text)
    {
        _name = name;
        using var decoded = text;
        _isRecordALine = text is RecordText;
        var buffer = new char[Least];
        var length = 0;
        while (!_ended)
        {
            if (buffer.Length - length < 2)
            {
                if (length >= Most || buffer.AsSpan(0, length).Count('\n') > Lines)
                    break;
                Array.Resize(ref buffer, 2 * buffer.Length);
            }
            var read = decoded.Read(buffer.AsSpan(length));
            length += read;
            _ended = read == 0;
        }
        _text = new string(buffer, 0, length);
    }

    /// <summary>A line, from 0, without its end; null past the last.</summary>
    public string? Line(int number)
    {
        using var reader = new StringReader(_text);
        for (; number > 0 && reader.ReadLine() is not null; number--) { }
        return reader.ReadLine();
    }

    /// <summary>The first records as a separator parts them; fewer when one is malformed. One that the sample's end may cut is left out.</summary>
    public List<SampleRecord> Read(char separator, int skippedLines, out bool malformed)
    {
        using var reader = new RecordReader(
            new StringReader(_text),
            _name,
            separator,
            Math.Max(1024, _text.Length + 2)
        )
        {
            IsRecordALine = _isRecordALine,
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
