namespace OrleansMl.Core.Documents.Expressions;

/// <summary>Defines the expression features available in one context.</summary>
/// <param name="What">The noun for an expression in errors, such as <c>rule</c>.</param>
/// <param name="Values">The description of an operand in errors, such as <c>a metric or a number</c>.</param>
/// <param name="HasTypes">Whether operands may be strings and booleans as well as numbers.</param>
internal sealed record ExpressionLanguage(
    string What,
    string Values,
    IReadOnlyList<string> Functions,
    bool HasTypes
);
