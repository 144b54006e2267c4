namespace OrleansMl.Data.Datasets.Json;

/// <summary>Streams JSON text in chunks, replacing the <c>NaN</c> that Python writes for missing numbers with <c>null</c>, and the byte order marks of joined files with spaces. Not thread-safe.</summary>
/// <param name="text">The reader, which this instance disposes.</param>
internal sealed class JsonCharacterStream(TextReader text) : IDisposable
{
    /// <summary>The maximum chunk length in characters.</summary>
    public const int Longest = 1 << 17;

    private readonly char[] _read = new char[Longest / 2];
    private readonly char[] _letters = new char[Longest];
    private bool _isInText;
    private bool _isEscaped;
    private int _skipped;

    /// <summary>Reads the next chunk, which is valid until the next call. Returns false at the end.</summary>
    public bool TryRead(out ReadOnlySpan<char> letters)
    {
        var count = 0;
        var read = text.Read(_read);
        foreach (var letter in _read.AsSpan(0, read))
        {
            if (_skipped > 0)
                _skipped--;
            else if (letter == '\uFEFF' && !_isInText)
                _letters[count++] = ' ';
            else if (letter == 'N' && !_isInText)
            {
                "null".CopyTo(_letters.AsSpan(count));
                count += 4;
                _skipped = 2;
            }
            else
            {
                _letters[count++] = letter;
                if (_isEscaped)
                    _isEscaped = false;
                else if (letter == '"')
                    _isInText = !_isInText;
                else
                    _isEscaped = letter == '\\';
            }
        }
        letters = _letters.AsSpan(0, count);
        return read > 0;
    }

    public void Dispose() => text.Dispose();
}
