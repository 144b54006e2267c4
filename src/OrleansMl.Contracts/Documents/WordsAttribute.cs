namespace OrleansMl.Contracts.Documents;

/// <summary>Lists the allowed values of a property. Without this attribute, an enum allows its member names in snake_case.</summary>
/// <param name="words">The allowed values, in display order.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class WordsAttribute(params string[] words) : Attribute
{
    /// <summary>The allowed values.</summary>
    public IReadOnlyList<string> Words => words;
}
