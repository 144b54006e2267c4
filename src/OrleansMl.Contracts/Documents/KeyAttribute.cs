namespace OrleansMl.Contracts.Documents;

/// <summary>
/// Declares a document key on the property that holds its value. The parser, the JSON Schema and the reference pages are generated from these attributes.
/// The property's initializer is the default, and <c>required</c> makes the key mandatory. Applied to a type, the attribute declares a mandatory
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

    /// <summary>A description of the key's default, for a default that the property's initializer does not show.</summary>
    public string? Unset { get; init; }

    /// <summary>Restricts this key to certain values of the mapping's first key, which is usually <c>type</c>. Separate the values with spaces, as in <c>adam adamw</c>. Null allows the key for every value.</summary>
    public string? For { get; init; }

    /// <summary>Whether the key is required for the values listed in <see cref="For"/>.</summary>
    public bool Required { get; init; }

    /// <summary>Whether the key accepts the value <c>none</c>, which disables the entire mapping and becomes the default. Applies only to a mapping's first key.</summary>
    public bool OrNone { get; init; }

    /// <summary>The concrete type that defines the nested keys, if the property's type is a base type. It is instantiated when the key is omitted.</summary>
    public Type? As { get; init; }
}
