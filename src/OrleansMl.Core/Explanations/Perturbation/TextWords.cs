using System.Text;
using System.Text.RegularExpressions;

namespace OrleansMl.Core.Explanations.Perturbation;

/// <summary>The words and punctuation marks of a text. Hidden ones are deleted.</summary>
internal sealed partial class TextWords : IInputParts
{
    private const int MaxDefaultParts = 64;

    // These scripts have no spaces, so each character counts as a word.
    private const string Unspaced = @"\p{IsCJKUnifiedIdeographs}\p{IsHiragana}\p{IsKatakana}";

    private readonly string _text;
    private readonly (int Start, int End)[] _parts;

    /// <param name="text">The text.</param>
    /// <param name="visible">The number of characters that the model reads. Deleting a word must not reveal later ones.</param>
    /// <param name="patch">The number of words per part. By default, only the words of long texts are grouped.</param>
    public TextWords(string text, int visible, int? patch)
    {
        _text = text;
        var words = Find(text, visible);
        if (words.Count == 0)
            words.Add((0, 0));
        var size = patch ?? ((words.Count + MaxDefaultParts - 1) / MaxDefaultParts);
        _parts = [.. words.Chunk(size).Select(part => (part[0].Start, part[^1].End))];
    }

    public IReadOnlyList<long> Shape => [_parts.Length];

    /// <summary>The text of each part.</summary>
    public IEnumerable<string> Words => _parts.Select(part => _text[part.Start..part.End]);

    [GeneratedRegex(
        $@"[{Unspaced}]|[\w-[{Unspaced}]]+(?:['’][a-zA-Z]+)?|[^\w\s]+",
        RegexOptions.None,
        Timeout.Infinite
    )]
    private static partial Regex Word { get; }

    /// <summary>Finds the words and punctuation marks that start before a position.</summary>
    public static List<(int Start, int End)> Find(string text, int before)
    {
        List<(int, int)> words = [];
        foreach (var match in Word.EnumerateMatches(text))
        {
            if (match.Index >= before)
                break;
            words.Add((match.Index, match.Index + match.Length));
        }
        return words;
    }

    public byte[] Render(ReadOnlySpan<bool> kept)
    {
        if (_text.Length == 0 || !kept.Contains(false))
            return Encoding.UTF8.GetBytes(_text);

        var text = new StringBuilder();
        for (var i = 0; i < _parts.Length; i++)
        {
            if (!kept[i])
                continue;
            var continues = i > 0 && kept[i - 1];
            if (!continues && text.Length > 0)
                text.Append(' ');
            text.Append(
                _text.AsSpan((continues ? _parts[i - 1].End : _parts[i].Start).._parts[i].End)
            );
        }

        // An empty string would be a missing value.
        return Encoding.UTF8.GetBytes(text.Length == 0 ? " " : text.ToString());
    }
}
