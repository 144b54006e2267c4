using System.Globalization;

namespace OrleansMl.Core.Documents.Expressions;

/// <summary>
/// Scans an expression's keywords, numbers, identifiers and operators, and reports errors with positions. <see cref="ExpressionParser"/>
/// defines the grammar.
/// </summary>
/// <param name="what">The noun for an expression in errors, such as <c>rule</c>.</param>
/// <param name="maxDepth">The nesting limit, which bounds the parser's recursion.</param>
internal sealed class ExpressionText(string text, string what, int maxDepth)
{
    private static readonly string[] Comparisons = [">=", "<=", "==", "!=", ">", "<"];
    private int _depth;

    /// <summary>The current zero-based position.</summary>
    public int Position { get; private set; }

    /// <summary>The next non-whitespace character, unconsumed, or null at the end.</summary>
    public char? Peek
    {
        get
        {
            while (Position < text.Length && char.IsWhiteSpace(text[Position]))
                Position++;
            return Position < text.Length ? text[Position] : null;
        }
    }

    /// <summary>The next character for an error's text.</summary>
    public string Next => Peek is { } next ? $"'{next}'" : $"the end of the {what}";

    /// <summary>Skips whitespace and returns the new position.</summary>
    public int Skip()
    {
        _ = Peek;
        return Position;
    }

    /// <summary>Enters a nesting level. Pair with <see cref="Leave"/> unless an error aborts parsing.</summary>
    public void Enter()
    {
        if (++_depth > maxDepth)
            throw new ExpressionException(
                Position,
                $"a {what} can be nested at most {maxDepth} levels deep."
            );
    }

    public void Leave() => _depth--;

    /// <summary>Consumes the next character if it matches.</summary>
    public bool Take(char character)
    {
        if (Peek != character)
            return false;
        Position++;
        return true;
    }

    /// <summary>Consumes the next character if it matches either argument.</summary>
    public char? TakeEither(char first, char second)
    {
        if (Peek is not { } next || (next != first && next != second))
            return null;
        Position++;
        return next;
    }

    /// <summary>Consumes a keyword if it matches the whole next word.</summary>
    public bool TakeWord(string word)
    {
        _ = Peek;
        var end = Position + word.Length;
        if (
            !text.AsSpan(Position).StartsWith(word, StringComparison.Ordinal)
            || (end < text.Length && IsNamePart(text[end]))
        )
            return false;
        Position = end;
        return true;
    }

    /// <summary>Consumes a comparison operator, or returns null if there is none.</summary>
    public string? TakeComparison()
    {
        _ = Peek;
        var taken = Comparisons.FirstOrDefault(sign =>
            text.AsSpan(Position).StartsWith(sign, StringComparison.Ordinal)
        );
        Position += taken?.Length ?? 0;
        return taken;
    }

    /// <summary>Consumes an identifier (letters, digits, <c>_</c> and <c>.</c>), or returns an empty string if there is none.</summary>
    public string TakeName()
    {
        _ = Peek;
        var start = Position;
        while (Position < text.Length && IsNamePart(text[Position]))
            Position++;
        return text[start..Position];
    }

    /// <summary>Consumes an unsigned number and returns its text and value.</summary>
    public (string Text, double Value) TakeNumber()
    {
        _ = Peek;
        var start = Position;
        while (
            Position < text.Length
            && (
                char.IsAsciiLetterOrDigit(text[Position])
                || text[Position] == '.'
                || (text[Position] is '+' or '-' && text[Position - 1] is 'e' or 'E')
            )
        )
            Position++;
        var number = text[start..Position];
        return
            double.TryParse(
                number,
                NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent,
                CultureInfo.InvariantCulture,
                out var value
            ) && double.IsFinite(value)
            ? (number, value)
            : throw new ExpressionException(start, $"'{number}' is not a number.");
    }

    /// <summary>Consumes quoted text, starting at the opening quote.</summary>
    public string TakeQuoted(char quote)
    {
        var start = ++Position;
        var end = text.IndexOf(quote, start);
        if (end < 0)
            throw new ExpressionException(start - 1, $"the quote {quote} is not closed.");
        Position = end + 1;
        return text[start..end];
    }

    /// <summary>Consumes the <c>)</c> that matches the <c>(</c> at the given position.</summary>
    public void Close(int open)
    {
        if (!Take(')'))
            throw new ExpressionException(
                Position,
                $"expected ')' for the '(' at column {open + 1}, got {Next}."
            );
    }

    /// <summary>Requires that nothing follows.</summary>
    public void End()
    {
        if (Peek is not null)
            throw new ExpressionException(
                Position,
                $"expected 'and', 'or' or the end of the expression, got {Next}."
            );
    }

    private static bool IsNamePart(char c) => char.IsLetterOrDigit(c) || c is '_' or '.';
}
