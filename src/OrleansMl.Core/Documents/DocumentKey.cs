using System.Reflection;

namespace OrleansMl.Core.Documents;

/// <summary>A key of a mapping, read off the property that declares it.</summary>
/// <param name="Name">As it stands in the document.</param>
/// <param name="Rule">What its value may be.</param>
/// <param name="Text">One sentence for people.</param>
internal sealed record DocumentKey(string Name, ValueRule Rule, string Text)
{
    /// <summary>As a default: the defaults of every key in the mapping.</summary>
    public static object Empty { get; } = new();

    /// <summary>As a mapping's value: there is no such thing.</summary>
    public static object Nothing { get; } = new();

    /// <summary>The word for <see cref="Nothing"/>.</summary>
    public const string None = "none";

    /// <summary>An earlier spelling that is still accepted; null: there is none.</summary>
    public string? Alias { get; init; }

    /// <summary>Whether it must be there.</summary>
    public bool Required { get; init; }

    /// <summary>Its value when absent: a long, double, bool or string, a list of these, or <see cref="Empty"/>; null: it is unset.</summary>
    public object? Default { get; init; }

    /// <summary>What an unset key means, where the default depends on something else.</summary>
    public string? Unset { get; init; }

    /// <summary>Words of the mapping's first key with which it may be there; none: any.</summary>
    public IReadOnlyList<string> For { get; init; } = [];

    /// <summary>What is made where the key is left out and the property's initializer can't know it.</summary>
    public Type? As { get; init; }

    /// <summary>What holds its value; null: a flag that says whether there is such a thing as the mapping.</summary>
    public PropertyInfo? Property { get; init; }

    /// <summary>Whether the word <see cref="None"/> says that there is no such thing as the mapping.</summary>
    public bool OrNone { get; init; }

    /// <summary>Checks whether a name is one of this key's spellings.</summary>
    public bool IsCalled(string name) => name == Name || name == Alias;

    /// <summary>Finds this key's value under either spelling; null: the mapping lacks it.</summary>
    public DocumentNode? FindIn(MappingNode mapping) =>
        mapping.Find(Name) ?? (Alias is null ? null : mapping.Find(Alias));

    /// <summary>Puts a value that was read where it belongs; false when it says that there is no such thing as the mapping.</summary>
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
