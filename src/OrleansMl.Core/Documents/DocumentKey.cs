using System.Reflection;

namespace OrleansMl.Core.Documents;

/// <summary>A mapping key, derived from the property that declares it.</summary>
/// <param name="Name">The name as written in the document.</param>
/// <param name="Rule">The rule that validates the value.</param>
/// <param name="Text">A one-sentence description.</param>
internal sealed record DocumentKey(string Name, ValueRule Rule, string Text)
{
    /// <summary>A sentinel default: the mapping with all of its keys at their defaults.</summary>
    public static object Empty { get; } = new();

    /// <summary>A sentinel value: the mapping is disabled.</summary>
    public static object Nothing { get; } = new();

    /// <summary>The document keyword for <see cref="Nothing"/>.</summary>
    public const string None = "none";

    public bool Required { get; init; }

    /// <summary>The value when absent: a long, double, bool, string, list of these, or <see cref="Empty"/>. Null leaves the key unset.</summary>
    public object? Default { get; init; }

    /// <summary>Describes the meaning of an unset key whose default depends on something else.</summary>
    public string? Unset { get; init; }

    /// <summary>The values of the mapping's discriminator (its first key) that allow this key. Empty allows all.</summary>
    public IReadOnlyList<string> For { get; init; } = [];

    /// <summary>The type to create when the key is omitted and the property initializer cannot supply it.</summary>
    public Type? As { get; init; }

    /// <summary>The backing property, or null for a flag that enables or disables the mapping.</summary>
    public PropertyInfo? Property { get; init; }

    /// <summary>Whether the keyword <see cref="None"/> disables the mapping.</summary>
    public bool OrNone { get; init; }

    /// <summary>Assigns a parsed value. Returns false if the value disables the mapping.</summary>
    public bool Set(object target, object value)
    {
        if (Property is null)
            return (bool)value;
        if (OrNone && value is None)
            return false;
        Property.SetValue(
            target,
            ReferenceEquals(value, Nothing) ? null : DocumentValues.To(value, Property.PropertyType)
        );
        return true;
    }
}
