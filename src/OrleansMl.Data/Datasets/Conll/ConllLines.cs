using System.Text;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>Reads a CoNLL file's lines, within a limit on the length of a sentence. Not thread-safe.</summary>
/// <param name="text">The reader, which this instance disposes.</param>
/// <param name="name">The file's name, for messages.</param>
/// <param name="longest">The most characters of a sentence's lines.</param>
internal sealed class ConllLines(TextReader text, string name, int longest) : IDisposable
{
    private readonly char[] _buffer = new char[1 << 14];
    private readonly StringBuilder _line = new();
    private int _start;
    private int _end;
    private int _sentence;

    /// <summary>The number, from 1, of the current line.</summary>
    public long Line { get; private set; }

    /// <summary>The current line's position, for messages.</summary>
    public string Place => Invariant($"{name}, line {Line}");

    /// <summary>Returns the next line, which is empty between sentences and documents; null at the end.</summary>
    /// <exception cref="InvalidInputException">The sentence is too long.</exception>
    public string? Read()
    {
        // Files that were joined keep their byte order marks.
        var line = ReadLine()?.TrimStart('\uFEFF').TrimEnd('\r');
        if (
            line is null
            || !(
                string.IsNullOrWhiteSpace(line)
                || line.StartsWith("-DOCSTART-", StringComparison.Ordinal)
            )
        )
            return line;

        _sentence = 0;
        return "";
    }

    public void Dispose() => text.Dispose();

    private string? ReadLine()
    {
        _line.Clear();
        Line++;
        while (true)
        {
            if (_start == _end)
            {
                _start = 0;
                _end = text.Read(_buffer.AsSpan());
            }
            if (_end == 0)
                return _line.Length == 0 ? null : _line.ToString();

            var letter = _buffer[_start++];
            if (letter == '\n')
                return _line.ToString();

            _line.Append(letter);
            if (++_sentence > longest)
                throw new InvalidInputException(
                    Invariant(
                        $"{Place}: a sentence exceeds the limit of {longest} characters (Data:{nameof(DataOptions.MaxRecordLength)}). Separate sentences with blank lines."
                    )
                );
        }
    }
}
