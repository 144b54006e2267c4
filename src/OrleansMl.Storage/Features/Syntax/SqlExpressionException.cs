namespace OrleansMl.Storage.Features.Syntax;

/// <summary>An expression is invalid, or fails for a value. The caller adds the expression's name to the message.</summary>
internal sealed class SqlExpressionException(string message) : Exception(message)
{
    private const int MaxShown = 40;

    /// <summary>Quotes a value for a message, shortened if it is long.</summary>
    public static string Show(string text) =>
        text.Length <= MaxShown ? $"'{text}'" : $"'{text[..MaxShown]}…'";
}
