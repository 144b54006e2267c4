using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>Splits a CoNLL file into sentences at its blank lines. Not thread-safe.</summary>
/// <param name="text">The reader, which this instance disposes.</param>
/// <param name="name">The file's name, for messages.</param>
/// <param name="longest">The most characters of a sentence's lines.</param>
internal sealed class ConllSentences(TextReader text, string name, int longest) : IDisposable
{
    private readonly char[] _buffer = new char[1 << 14];
    private readonly StringBuilder _line = new();
    private int _start;
    private int _end;
    private long _lines;

    /// <summary>The line, from 1, on which the current sentence begins.</summary>
    public long Line { get; private set; }

    /// <summary>Returns the next sentence, which is empty at the end.</summary>
    /// <exception cref="InvalidInputException">A line lacks its tag, or the sentence is too long.</exception>
    public List<ConllLine> Read()
    {
        List<ConllLine> words = [];
        for (var left = longest; ReadLine(left) is { } line; )
        {
            var fields = ConllLine.Split(line);
            if (fields.Length == 0 && words.Count > 0)
                break;

            // A word may be '#' or a hashtag, so a comment is recognized by its form.
            if (
                fields.Length == 0
                || (
                    words.Count == 0
                    && fields is ["#", _, "=", ..] or ["#", "newdoc" or "newpar" or "id", ..]
                )
            )
                continue;
            if (fields.Length == 1)
                throw new InvalidInputException(
                    $"{name}, line {_lines}: expected a word and its tag, separated by a space or tab, got one field."
                );

            if (words.Count == 0)
                Line = _lines;
            words.Add(new(fields[0], fields[^1]));
            left -= line.Length;
        }

        return words;
    }

    public void Dispose() => text.Dispose();

    private string? ReadLine(int limit)
    {
        _line.Clear();
        _lines++;
        while (true)
        {
            if (_start == _end)
                (_start, _end) = (0, text.Read(_buffer.AsSpan()));
            if (_end == 0)
                return _line.Length == 0 ? null : _line.ToString();

            var letter = _buffer[_start++];
            if (letter == '\n')
                return _line.ToString();
            if (_line.Append(letter).Length > limit)
                throw new InvalidInputException(
                    $"{name}, line {_lines}: a sentence exceeds the limit of {longest} characters (Data:{nameof(DataOptions.MaxRecordLength)}). Separate sentences with blank lines."
                );
        }
    }
}
