namespace OrleansMl.Contracts.Documents;

/// <summary>
/// Maps a property to a key of a YAML or JSON document. The parser, the JSON Schema and the reference pages are generated from these
/// attributes. The property's initializer is the key's default, and the C# modifier <c>required</c> makes the key mandatory. Applied to a
/// type, the attribute declares a mandatory boolean key that enables or disables the type's entire section of the document.
/// </summary>
/// <param name="text">A one-sentence description of the key.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Class, AllowMultiple = true)]
public sealed class KeyAttribute(string text) : Attribute
{
    /// <summary>A one-sentence description of the key.</summary>
    public string Text => text;

    /// <summary>The key's name in the document. If null, the key has the property's name in snake_case.</summary>
    public string? Name { get; init; }

    /// <summary>An earlier spelling of the key that documents may still use; null if the key has only one spelling.</summary>
    public string? Alias { get; init; }

    /// <summary>A description of the key's default value. Set this description if the property's initializer does not show the default.</summary>
    public string? Unset { get; init; }

    /// <summary>
    /// The section types in which this key is allowed, separated by spaces, such as <c>adam adamw</c>. A section's type is the value of its
    /// first key, which is usually <c>type</c>. If null, the key is allowed in sections of every type.
    /// </summary>
    public string? For { get; init; }

    /// <summary>Whether the key is mandatory in the section types that <see cref="For"/> lists.</summary>
    public bool Required { get; init; }

    /// <summary>
    /// Whether the key accepts the value <c>none</c>, which disables the key's entire section and is then also the default. This setting
    /// applies only to the first key of a section.
    /// </summary>
    public bool OrNone { get; init; }

    /// <summary>
    /// The concrete type that defines the nested keys, if the property is declared with a base type. If the document omits the key, the
    /// parser creates an instance of the concrete type.
    /// </summary>
    public Type? As { get; init; }
}
