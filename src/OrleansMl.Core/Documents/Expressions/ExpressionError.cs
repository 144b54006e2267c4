namespace OrleansMl.Core.Documents.Expressions;

/// <summary>An expression syntax error.</summary>
/// <param name="Column">The 1-based position.</param>
/// <param name="Message">The expected and actual input.</param>
public sealed record ExpressionError(int Column, string Message)
{
    /// <inheritdoc/>
    public override string ToString() => $"column {Column}: {Message}";
}
