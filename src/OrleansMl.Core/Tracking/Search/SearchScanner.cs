using System.Text;

namespace OrleansMl.Core.Tracking.Search;

/// <summary>Reads the tokens of a filter or sort key. A method that finds no token of its kind returns null or false and consumes nothing.</summary>
internal sealed class SearchScanner(string text)
{
    private int _at;

    /// <summary>The text that has not been read, without leading white space.</summary>
    public ReadOnlySpan<char> Rest => text.AsSpan(_at).TrimStart();

    /// <summary>Reads punctuation.</summary>
    public bool Take(string symbol) =>
        Rest.StartsWith(symbol, StringComparison.Ordinal) && Advance(symbol.Length);

    /// <summary>Reads keywords that are separated by spaces, ignoring case.</summary>
    public bool TakeWords(string words)
    {
        var start = _at;
        foreach (var word in words.Split(' '))
        {
            var rest = Rest;
            if (
                !rest.StartsWith(word, StringComparison.OrdinalIgnoreCase)
                || (rest.Length > word.Length && IsWordCharacter(rest[word.Length]))
            )
            {
                _at = start;
                return false;
            }
            Advance(word.Length);
        }
        return true;
    }

    /// <summary>Reads <c>key</c> or <c>prefix.key</c>. Both may be quoted, and an unquoted key may contain dots, slashes, colons and dashes.</summary>
    public (string? Prefix, string Key)? TakeName()
    {
        var first = TakeQuoted("`\"'") ?? TakeWhile(IsWordCharacter);
        if (first is null)
            return null;
        if (!Take("."))
            return (null, first);

        var key = TakeQuoted("`\"'")
            ?? TakeWhile(c => IsWordCharacter(c) || c is '.' or '/' or ':' or '-');
        return key is null ? null : (first, key);
    }

    /// <summary>Reads an unquoted value.</summary>
    public string? TakeBare() => TakeWhile(c => IsWordCharacter(c) || c is '.' or '+' or '-');

    /// <summary>Reads a string in one of the quotes. A doubled quote inside it stands for one.</summary>
    public string? TakeQuoted(string quotes = "'\"")
    {
        var rest = Rest;
        if (rest.IsEmpty || !quotes.Contains(rest[0], StringComparison.Ordinal))
            return null;

        var value = new StringBuilder();
        for (var i = 1; i < rest.Length; i++)
        {
            if (rest[i] == rest[0] && (++i == rest.Length || rest[i] != rest[0]))
            {
                Advance(i);
                return value.ToString();
            }
            value.Append(rest[i]);
        }
        return null;
    }

    private static bool IsWordCharacter(char c) => char.IsLetterOrDigit(c) || c == '_';

    private string? TakeWhile(Func<char, bool> accepts)
    {
        var rest = Rest;
        var length = 0;
        while (length < rest.Length && accepts(rest[length]))
            length++;

        Advance(length);
        return length == 0 ? null : rest[..length].ToString();
    }

    private bool Advance(int length)
    {
        _at = text.Length - Rest.Length + length;
        return true;
    }
}
