namespace OrleansMl.Contracts.Documents;

/// <summary>Constrains a string property, or each entry of a list of strings.</summary>
/// <param name="expected">A description of the valid values, such as <c>a column's name</c>. Error messages show this description after the word "expected".</param>
/// <param name="maxLength">The string's maximum length in characters. The minimum length is always 1.</param>
/// <param name="pattern">A regular expression that the string must match, or null to allow any string. Use only syntax that JSON Schema also supports.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class TextAttribute(string expected, int maxLength, string? pattern = null)
    : Attribute
{
    /// <summary>A description of the expected value.</summary>
    public string Expected => expected;

    /// <summary>The maximum length in characters.</summary>
    public int MaxLength => maxLength;

    /// <summary>A regular expression that the string must match; null allows any string.</summary>
    public string? Pattern => pattern;
}
