using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>
/// A cursor over a template's tokens. Literal text begins with <see cref="Text"/> and a string with a quote, so that neither equals a
/// keyword. White space is removed as with Jinja's <c>trim_blocks</c> and <c>lstrip_blocks</c>.
/// </summary>
internal sealed partial class TemplateLexer
{
    public const char Text = '\0';
    public const string End = "";

    private const int MaxLength = 1 << 18;
    private const int MaxDepth = 100;

    private readonly List<string> _tokens = [];
    private int _next;
    private int _depth;

    public TemplateLexer(string source)
    {
        if (source.Length > MaxLength)
            throw new FormatException(
                $"expected at most {MaxLength:N0} characters, got {source.Length:N0}"
            );

        source = source.Replace("\r\n", "\n", StringComparison.Ordinal);
        source = source.EndsWith('\n') ? source[..^1] : source;
        for (var at = 0; at < source.Length; )
        {
            var tag = Opening().Match(source, at);
            _tokens.Add(Text + TextBefore(tag, source, at));
            at = tag.Success ? ReadTag(tag, source) : source.Length;
        }
    }

    public string Peek(int ahead = 0) => _tokens.ElementAtOrDefault(_next + ahead) ?? End;

    public string Take() =>
        _next < _tokens.Count ? _tokens[_next++] : throw new FormatException("it ends too early");

    public bool TryTake(string token)
    {
        var isNext = Peek() == token;
        _next += isNext ? 1 : 0;
        return isNext;
    }

    public void Expect(string token)
    {
        if (!TryTake(token))
            throw new FormatException($"expected '{token}', got '{Peek().TrimStart(Text)}'");
    }

    /// <summary>Reads something one level deeper. Every recursion of the parser goes through this method.</summary>
    public T Nest<T>(Func<T> read)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (++_depth > MaxDepth)
            throw new FormatException(
                $"its blocks and expressions are nested more than {MaxDepth} levels deep"
            );

        var result = read();
        _depth--;
        return result;
    }

    private static string TextBefore(Match tag, string source, int start)
    {
        var text = source[start..(tag.Success ? tag.Index : source.Length)];
        if (tag.Value is [_, _, '-'])
            return text.TrimEnd();

        var trimmed = text.TrimEnd(' ', '\t');
        var beginsLine = start + trimmed.Length == 0 || source[start + trimmed.Length - 1] == '\n';
        return tag.Value is "{%" or "{#" && beginsLine ? trimmed : text;
    }

    /// <summary>Adds a tag's tokens, and returns the position of the text after it.</summary>
    private int ReadTag(Match tag, string source)
    {
        var at = tag.Index + tag.Length;
        if (tag.Value[1] == '#')
            return source.IndexOf("#}", at, StringComparison.Ordinal) is >= 0 and var end
                ? SkipSpace(source, end + 2)
                : throw new FormatException("a comment is not closed");

        _tokens.Add(tag.Value[..2]);
        for (var braces = 0; ; )
        {
            if (braces == 0 && Closing().Match(source, at) is { Success: true } closing)
            {
                _tokens.Add(closing.Value[^2..]);
                return SkipSpace(source, at + closing.Length);
            }

            var token = Token().Match(source, at);
            if (!token.Success)
                throw new FormatException(
                    $"the tag at character {tag.Index + 1:N0} cannot be read"
                );

            var value = token.Value.TrimStart();
            braces += value switch
            {
                "{" => 1,
                "}" => -1,
                _ => 0,
            };
            _tokens.Add(
                value[0] is '"' or '\'' ? '"' + Escape().Replace(value[1..^1], Unescape) : value
            );
            at += token.Length;
        }
    }

    private static int SkipSpace(string source, int at) =>
        source.AsSpan(at - 3, 2) switch
        {
            ['-', _] => source.Length - source.AsSpan(at).TrimStart().Length,
            [not '+', not '}'] when source.AsSpan(at).StartsWith('\n') => at + 1,
            _ => at,
        };

    private static string Unescape(Match escape) =>
        escape.Value[1..] switch
        {
            "n" => "\n",
            "t" => "\t",
            "r" => "\r",
            "\n" => "",
            ['u' or 'x', _, ..] code =>
                $"{(char)int.Parse(code.AsSpan(1), NumberStyles.HexNumber, CultureInfo.InvariantCulture)}",
            ("\\" or "'" or "\"") and var letter => letter,
            _ => escape.Value,
        };

    [GeneratedRegex(@"\{[{%#][-+]?", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Opening();

    [GeneratedRegex(@"\G\s*[-+]?[}%]\}", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Closing();

    [GeneratedRegex(
        """\G\s*(?>[A-Za-z_]\w*|[0-9]+(\.[0-9]+)?|"(?>[^"\\]|\\.)*"|'(?>[^'\\]|\\.)*'|[=!<>]=|//|[-+*/%~|.,:=<>()\[\]{}])""",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline,
        Timeout.Infinite
    )]
    private static partial Regex Token();

    [GeneratedRegex(
        @"\\(u[0-9a-fA-F]{4}|x[0-9a-fA-F]{2}|.)",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline,
        Timeout.Infinite
    )]
    private static partial Regex Escape();
}
