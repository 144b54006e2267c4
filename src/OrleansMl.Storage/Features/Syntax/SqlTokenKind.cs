namespace OrleansMl.Storage.Features.Syntax;

internal enum SqlTokenKind
{
    /// <summary>A keyword or an unquoted name.</summary>
    Word,
    QuotedName,
    String,
    Number,
    Symbol,
    End,
}
