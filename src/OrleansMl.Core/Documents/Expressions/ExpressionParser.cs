namespace OrleansMl.Core.Documents.Expressions;

/// <summary>
/// A recursive-descent parser for number and string comparisons, <c>and</c>, <c>or</c>, <c>not</c>, arithmetic and function calls. Identifiers
/// with special characters use double quotes; strings use single quotes.
/// </summary>
internal sealed class ExpressionParser
{
    private const int MaxLength = 2_000;
    private const int MaxDepth = 50;
    private static readonly string[] Words = ["and", "or", "not"];
    private readonly string _source;
    private readonly ExpressionLanguage _language;
    private readonly ExpressionText _text;

    private ExpressionParser(string source, ExpressionLanguage language)
    {
        _source = source;
        _language = language;
        _text = new ExpressionText(source, language.What, MaxDepth);
    }

    /// <summary>Parses an expression. The caller resolves identifiers.</summary>
    /// <exception cref="ExpressionException">The expression is invalid.</exception>
    public static Expression Parse(string text, ExpressionLanguage language)
    {
        if (text.Length > MaxLength)
            throw new ExpressionException(
                MaxLength,
                $"a {language.What} can have at most {MaxLength} characters, got {text.Length}."
            );
        var parser = new ExpressionParser(text, language);
        var root = parser.ParseOr();
        parser._text.End();
        return root;
    }

    private Expression ParseOr()
    {
        _text.Enter();
        var node = ParseJoined(ExpressionKind.Or, "or", ParseAnd);
        _text.Leave();
        return node;
    }

    private Expression ParseAnd() => ParseJoined(ExpressionKind.And, "and", ParseNot);

    private Expression ParseJoined(ExpressionKind kind, string word, Func<Expression> parse)
    {
        var start = _text.Skip();
        var node = parse();
        for (var at = _text.Skip(); _text.TakeWord(word); at = _text.Skip())
            node = Node(kind, start, at, word, node, parse());
        return node;
    }

    private Expression ParseNot()
    {
        var start = _text.Skip();
        if (!_text.TakeWord("not"))
            return ParseComparison();
        _text.Enter();
        var part = ParseNot();
        _text.Leave();
        return Node(ExpressionKind.Not, start, start, "not", part);
    }

    private Expression ParseComparison()
    {
        var start = _text.Skip();
        var left = ParseSum();
        var at = _text.Skip();
        if (_text.TakeComparison() is { } sign)
            return Node(ExpressionKind.Comparison, start, at, sign, Value(left), Value(ParseSum()));
        return left.IsCondition || _language.HasTypes
            ? left
            : throw new ExpressionException(
                at,
                $"expected a comparison (>=, <=, >, <, ==, !=), got {_text.Next}."
            );
    }

    private Expression ParseSum() => ParseSigned('+', '-', ParseProduct);

    private Expression ParseProduct() => ParseSigned('*', '/', ParseFactor);

    private Expression ParseSigned(char first, char second, Func<Expression> parse)
    {
        var start = _text.Skip();
        var node = parse();
        for (var at = _text.Skip(); _text.TakeEither(first, second) is { } sign; at = _text.Skip())
            node = Node(
                ExpressionKind.Arithmetic,
                start,
                at,
                $"{sign}",
                Value(node),
                Value(parse())
            );
        return node;
    }

    private Expression ParseFactor()
    {
        var start = _text.Skip();
        switch (_text.Peek)
        {
            case '(':
                _text.Take('(');
                var inner = ParseOr();
                _text.Close(start);
                return inner;
            case '-':
                _text.Take('-');
                _text.Enter();
                var part = Value(ParseFactor());
                _text.Leave();
                return Node(ExpressionKind.Negation, start, start, "-", part);
            case '\'' when _language.HasTypes:
                return Node(ExpressionKind.Text, start, start, _text.TakeQuoted('\''));
            case '"' when _language.HasTypes:
                return Node(ExpressionKind.Name, start, start, _text.TakeQuoted('"'));
            case '.':
            case >= '0' and <= '9':
                var (text, number) = _text.TakeNumber();
                return Node(ExpressionKind.Number, start, start, text) with { Number = number };
            default:
                return ParseName(start);
        }
    }

    private Expression ParseName(int start)
    {
        var name = _text.TakeName();
        if (name.Length == 0 || Words.Contains(name))
            throw new ExpressionException(
                start,
                $"expected {_language.Values}, got {(name.Length == 0 ? _text.Next : $"'{name}'")}."
            );
        if (_language.HasTypes && name is "true" or "false")
            return Node(ExpressionKind.Flag, start, start, name);
        if (_language.Functions.Count == 0 || !_text.Take('('))
            return Node(ExpressionKind.Name, start, start, name);
        var open = _text.Position - 1;
        List<Expression> arguments = [ParseOr()];
        while (_text.Take(','))
            arguments.Add(ParseOr());
        _text.Close(open);
        return _language.Functions.Contains(name)
            ? Node(ExpressionKind.Call, start, start, name, [.. arguments])
            : throw new ExpressionException(
                start,
                $"unknown function '{name}'; expected one of {string.Join(", ", _language.Functions)}."
            );
    }

    /// <summary>Validates an operand of an arithmetic operation or comparison.</summary>
    private Expression Value(Expression part) =>
        _language.HasTypes || !part.IsCondition
            ? part
            : throw new ExpressionException(
                part.At,
                $"expected {_language.Values}, got a condition (a true-or-false expression)."
            );

    private Expression Node(
        ExpressionKind kind,
        int start,
        int at,
        string text,
        params Expression[] parts
    ) => new(kind, at, _source[start.._text.Position].TrimEnd(), text, parts);
}
