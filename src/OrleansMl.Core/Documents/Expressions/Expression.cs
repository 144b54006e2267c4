namespace OrleansMl.Core.Documents.Expressions;

/// <summary>A node of an expression's syntax tree.</summary>
/// <param name="At">The zero-based source position; for a binary expression, that of the operator.</param>
/// <param name="Source">The source text.</param>
/// <param name="Text">The identifier, string value, function name or operator.</param>
/// <param name="Parts">The child nodes.</param>
internal sealed record Expression(
    ExpressionKind Kind,
    int At,
    string Source,
    string Text,
    params IReadOnlyList<Expression> Parts
)
{
    /// <summary>The value of a numeric literal.</summary>
    public double Number { get; init; }

    /// <summary>Whether the expression is syntactically boolean.</summary>
    public bool IsCondition =>
        Kind
            is ExpressionKind.Flag
                or ExpressionKind.Comparison
                or ExpressionKind.Not
                or ExpressionKind.And
                or ExpressionKind.Or;

    /// <summary>The identifiers in the expression, from left to right.</summary>
    public IEnumerable<Expression> Names =>
        Kind is ExpressionKind.Name ? [this] : Parts.SelectMany(part => part.Names);
}
