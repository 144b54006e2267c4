using OrleansMl.Contracts;
using OrleansMl.Updates.Tasks;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Conll;

/// <summary>Splits a CoNLL file into sentences at its blank lines. Not thread-safe.</summary>
/// <param name="lines">The lines, which this instance disposes.</param>
/// <param name="knownTags">The tags of the file's first words.</param>
internal sealed class ConllSentences(
    ConllLines lines,
    ConllLayout layout,
    IReadOnlySet<string> knownTags
) : IDisposable
{
    /// <summary>The line, from 1, on which the current sentence begins.</summary>
    public long Line { get; private set; }

    /// <summary>The number of comments so far.</summary>
    public long Comments { get; private set; }

    /// <summary>The number of lines so far whose word is blank.</summary>
    public long BlankWords { get; private set; }

    /// <summary>Returns the next sentence, which is empty at the end.</summary>
    /// <exception cref="InvalidInputException">A line lacks its tag, or the sentence is too long.</exception>
    public List<(string Word, string Tag)> Read()
    {
        List<(string Word, string Tag)> words = [];
        while (lines.Read() is { } line && (line.Length > 0 || words.Count == 0))
        {
            if (line.Length == 0 || layout.IsPlaceholder(line))
                continue;

            var word = layout.Read(line);
            if (line[0] == '#' && IsComment(word, isFirst: words.Count == 0))
                Comments++;
            else if (
                word is { Word: var text } && string.IsNullOrWhiteSpace(text)
                || (word is null && char.IsWhiteSpace(line[0]) && knownTags.Contains(line.Trim()))
            )
                BlankWords++;
            else if (word is not { Tag.Length: > 0 })
                throw new InvalidInputException(
                    Invariant(
                        $"{lines.Place}: expected a word and its tag among {layout.Fields} fields, separated by spaces or tabs, got '{line[..Math.Min(line.Length, 40)]}'."
                    )
                );
            else
            {
                Line = words.Count == 0 ? lines.Line : Line;
                words.Add(word.Value);
            }
        }

        return words;
    }

    public void Dispose() => lines.Dispose();

    // A word may be '#' or a hashtag, so a comment is a line that does not fit the others.
    private bool IsComment((string Word, string Tag)? word, bool isFirst) =>
        word is not var (text, tag)
        || layout.Word > 0
        || text.Contains(' ')
        || (isFirst && !knownTags.Contains(tag) && !TagScheme.LooksLikeTag(tag));
}
