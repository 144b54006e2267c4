namespace OrleansMl.Core.Documents.Expressions;

internal enum ExpressionKind
{
    Number,

    /// <summary>A single-quoted string literal.</summary>
    Text,

    /// <summary><c>true</c> or <c>false</c>.</summary>
    Flag,

    /// <summary>An identifier.</summary>
    Name,

    /// <summary>A function call.</summary>
    Call,

    /// <summary>Unary minus.</summary>
    Negation,

    /// <summary>A binary operation: <c>+ - * /</c>.</summary>
    Arithmetic,

    Comparison,

    Not,

    And,

    Or,
}
