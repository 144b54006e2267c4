namespace OrleansMl.Contracts.Documents;

/// <summary>
/// Maps a property to a key of a YAML or JSON document. The parser, the JSON Schema and the reference pages are generated from these
/// attributes. The property's initial value becomes the default. The C# modifier <c>required</c> makes the key mandatory. You can also
/// put the attribute on a type that represents a section of the document. The section then gets a mandatory boolean key, such as
/// <c>enabled</c>, that turns it on or off.
/// </summary>
/// <param name="text">A one-sentence description of the key.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Class, AllowMultiple = true)]
internal sealed class KeyAttribute(string text) : Attribute
{
    /// <summary>A one-sentence description of the key.</summary>
    public string Text => text;

    /// <summary>The key's name in the document. If null, the key has the property's name in snake_case.</summary>
    public string? Name { get; init; }

    /// <summary>A description of the key's default value. Set this description if the property's initializer does not show the default.</summary>
    public string? Unset { get; init; }

    /// <summary>
    /// A space-separated list of the section types in which the key is allowed. For example, <c>adam adamw</c> allows a key only for
    /// those two optimizers. A section's type is the value of its first key, which is usually <c>type</c>. If null, the key is allowed in
    /// sections of every type.
    /// </summary>
    public string? For { get; init; }

    /// <summary>Whether the key is mandatory. If <see cref="For"/> lists section types, the key is mandatory only in those types.</summary>
    public bool Required { get; init; }

    /// <summary>
    /// Whether the key can be set to <c>none</c> to turn off its whole section. If so, <c>none</c> is also the default. Only a section's first key, which selects the section's type, supports this.
    /// </summary>
    public bool OrNone { get; init; }

    /// <summary>
    /// The concrete type to parse into when the property is declared with a base type. The concrete type determines which nested keys are
    /// allowed. If the document omits the key, the parser creates an instance of the concrete type.
    /// </summary>
    public Type? As { get; init; }
}
