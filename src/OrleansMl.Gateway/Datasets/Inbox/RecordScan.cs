using System.Buffers;

namespace OrleansMl.Gateway.Datasets.Inbox;

/// <summary>Finds record boundaries in a CSV or JSON Lines file that may still be growing, without parsing its values.</summary>
internal sealed class RecordScan
{
    private const string Separators = ",;\t|";

    private readonly long _knownBytes;
    private readonly long[] _stableRecords = new long[Separators.Length];
    private Record _current = new(0, 1);
    private Record? _previous;
    private Record? _atKnownEnd;
    private long _line = 1;
    private long _position;
    private long _records;
    private bool? _isJson;
    private bool _isList;
    private bool _isQuoted;
    private byte _last = (byte)'\n';

    private RecordScan(long knownBytes) => _knownBytes = knownBytes;

    /// <summary>The length of the file without its last line, if that is visibly incomplete.</summary>
    public long CompleteBytes { get; private set; }

    /// <summary>The line on which the first record starts that the known bytes do not hold completely; null if there is none yet.</summary>
    public long? FirstNewLine { get; private set; }

    /// <summary>Whether the only complete record is a header.</summary>
    public bool IsHeaderOnly => _isJson == false && _records == 1;

    /// <summary>Whether the known bytes end within that record.</summary>
    public bool CompletesKnownRow { get; private set; }

    /// <summary>Scans the first <paramref name="bytes"/> of a file, of which <paramref name="knownBytes"/> were imported. Returns null unless it is plain text.</summary>
    public static async Task<RecordScan?> RunAsync(
        string path,
        long bytes,
        long knownBytes,
        CancellationToken cancellationToken
    )
    {
        var scan = new RecordScan(knownBytes);
        await using var file = new FilePrefix(path, bytes);
        using var memory = MemoryPool<byte>.Shared.Rent(1 << 16);
        while (await file.ReadAsync(memory.Memory, cancellationToken) is > 0 and var read)
        {
            // Parquet, workbooks, gzip and UTF-16 all contain zero bytes.
            if (memory.Memory.Span[..read].Contains((byte)0))
                return null;
            foreach (var letter in memory.Memory.Span[..read])
                scan.Add(letter);
        }

        scan.CompleteBytes = scan.IsIncomplete() ? scan._current.Start : scan._position;
        if (scan.CompleteBytes == scan._position)
            scan.EndRecord();
        return scan;
    }

    private void Add(byte letter)
    {
        if (_position == _knownBytes && _current.HasValue)
            _atKnownEnd = _current;

        var isLineEnd = letter is (byte)'\r' or (byte)'\n';
        if (letter == '\r' || (letter == '\n' && _last != '\r'))
            _line++;
        _position++;

        if (isLineEnd && !_isQuoted)
        {
            EndRecord();
            _current = new Record(_position, _line);
        }
        else if (letter != ' ')
            AddContent(letter);
        _last = letter == ' ' && _last != '\r' ? _last : letter;
    }

    private void AddContent(byte letter)
    {
        // Bytes above 127 at the start are a byte order mark.
        if (letter < 128 && _isJson is null)
        {
            _isJson = letter == '{';
            _isList = letter == '[';
        }

        var separator = Separators.IndexOf((char)letter, StringComparison.Ordinal);
        if (separator >= 0 && !_isQuoted)
        {
            _current.Counts[separator]++;
            return;
        }

        _current.HasValue = true;
        _current.IsNew |= _position > _knownBytes;
        // A quote opens only at the start of a field, or as the second of a doubled one; elsewhere it means inches.
        if (letter == '"' && _isJson == false)
            _isQuoted =
                !_isQuoted
                && (
                    _last is (byte)'"' or (byte)'\n' or (byte)'\r'
                    || Separators.Contains((char)_last, StringComparison.Ordinal)
                );
    }

    private void EndRecord()
    {
        if (_current.IsNew && FirstNewLine is null)
        {
            FirstNewLine = _current.Line;
            // A record with too many fields is two rows without a line break between them, which the import rejects.
            CompletesKnownRow = ReferenceEquals(_current, _atKnownEnd) && CompareFields() <= 0;
        }
        if (!_current.HasValue)
            return;

        for (var i = 0; i < Separators.Length; i++)
        {
            var count = _current.Counts[i];
            var run = count == _previous?.Counts[i] ? _stableRecords[i] + 1 : 1;
            _stableRecords[i] = count == 0 ? 0 : run;
        }
        _previous = _current;
        _records++;
    }

    private bool IsIncomplete()
    {
        if (!_current.HasValue || _previous is null || _isList)
            return false;
        return _isJson == true ? _last != '}' : _isQuoted || CompareFields() < 0;
    }

    /// <summary>Compares the field count of the current record with that of the previous one; 0 if the separator is not evident.</summary>
    private int CompareFields()
    {
        if (_previous is null || _isJson == true)
            return 0;

        // Decimal commas vary from row to row and do not occur in the header; the separator's count has been stable the longest.
        var separator = Enumerable
            .Range(0, Separators.Length)
            .MaxBy(i => (_stableRecords[i], _previous.Counts[i]));
        return _stableRecords[separator] == 0
            ? 0
            : _current.Counts[separator].CompareTo(_previous.Counts[separator]);
    }

    private sealed class Record(long start, long line)
    {
        public long Start => start;

        public long Line => line;

        public int[] Counts { get; } = new int[Separators.Length];

        public bool HasValue { get; set; }

        /// <summary>Whether it has content beyond the known bytes.</summary>
        public bool IsNew { get; set; }
    }
}
