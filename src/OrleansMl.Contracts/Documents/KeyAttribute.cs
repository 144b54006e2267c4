namespace OrleansMl.Contracts.Documents;

/// <summary>
/// Declares a document key on the property that holds its value. The parser, the JSON Schema and the reference are derived from it.
/// The property's initializer is the default, and <c>required</c> makes the key mandatory. On a type, it declares a mandatory
/// boolean key that enables or disables the entire section.
/// </summary>
/// <param name="text">A one-sentence description of the key.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Class, AllowMultiple = true)]
public sealed class KeyAttribute(string text) : Attribute
{
    /// <summary>A one-sentence description of the key.</summary>
    public string Text => text;

    /// <summary>The key's name in the document; null uses the property's name in snake_case.</summary>
    public string? Name { get; init; }

    /// <summary>An earlier spelling of the key that documents may still use; null: there is none.</summary>
    public string? Alias { get; init; }

    /// <summary>The meaning of omitting the key, if the initializer does not determine it.</summary>
    public string? Unset { get; init; }

    /// <summary>The values of the mapping's first key, separated by spaces, for which this key is allowed; null for all values.</summary>
    public string? For { get; init; }

    /// <summary>Whether the key is required for the values listed in <see cref="For"/>.</summary>
    public bool Required { get; init; }

    /// <summary>Whether this key, the first of its mapping, accepts <c>none</c> and defaults to it. <c>none</c> disables the entire mapping.</summary>
    public bool OrNone { get; init; }

    /// <summary>The concrete type that defines the nested keys, if the property's type is a base type. It is instantiated when the key is omitted.</summary>
    public Type? As { get; init; }
}
