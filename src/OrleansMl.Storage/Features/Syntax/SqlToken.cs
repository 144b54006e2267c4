namespace OrleansMl.Storage.Features.Syntax;

/// <param name="Kind">The token's kind.</param>
/// <param name="Text">Its text, without quotes.</param>
/// <param name="Position">The offset of its first character.</param>
internal readonly record struct SqlToken(SqlTokenKind Kind, string Text, int Position)
{
    /// <summary>The keyword or symbol in lower case; empty for literals and quoted names.</summary>
    public string Keyword { get; } =
        Kind is SqlTokenKind.Word or SqlTokenKind.Symbol ? Text.ToLowerInvariant() : "";
}
