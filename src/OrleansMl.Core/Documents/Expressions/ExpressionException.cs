namespace OrleansMl.Core.Documents.Expressions;

/// <summary>Thrown when an expression cannot be parsed. The message includes the column.</summary>
internal sealed class ExpressionException(ExpressionError error) : FormatException($"{error}")
{
    /// <summary>Creates the exception for a zero-based position.</summary>
    public ExpressionException(int position, string message)
        : this(new ExpressionError(position + 1, message)) { }

    public ExpressionError Error => error;
}
