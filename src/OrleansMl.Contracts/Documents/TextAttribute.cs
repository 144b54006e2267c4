namespace OrleansMl.Contracts.Documents;

/// <summary>Constrains a string property, or each entry of a list of strings.</summary>
/// <param name="expected">A phrase that follows "expected" in messages, such as <c>a column's name</c>.</param>
/// <param name="maxLength">The maximum length in characters; the minimum is 1.</param>
/// <param name="pattern">A regular expression that the string must match, in syntax that JSON Schema also supports; null allows any string.</param>
[AttributeUsage(AttributeTargets.Property)]
public sealed class TextAttribute(string expected, int maxLength, string? pattern = null)
    : Attribute
{
    /// <summary>A description of the expected value.</summary>
    public string Expected => expected;

    /// <summary>The maximum length in characters.</summary>
    public int MaxLength => maxLength;

    /// <summary>A regular expression that the string must match; null allows any string.</summary>
    public string? Pattern => pattern;
}
