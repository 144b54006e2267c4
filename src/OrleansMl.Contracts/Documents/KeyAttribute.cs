namespace OrleansMl.Contracts.Documents;

/// <summary>
/// A key of a document, declared once, on the property that holds its value: the reader, the JSON Schema and the reference follow from
/// it. The property's initializer is the default, <c>required</c> says that the key must be there. On a type: a flag that must be
/// among its keys and says whether there is such a thing at all.
/// </summary>
/// <param name="text">One sentence for people.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Class, AllowMultiple = true)]
public sealed class KeyAttribute(string text) : Attribute
{
    /// <summary>One sentence for people.</summary>
    public string Text => text;

    /// <summary>As it stands in the document; null: the property's name in snake_case.</summary>
    public string? Name { get; init; }

    /// <summary>An earlier spelling of the key that documents may still use; null: there is none.</summary>
    public string? Alias { get; init; }

    /// <summary>What it means when the key is left out, where that depends on something else than the initializer.</summary>
    public string? Unset { get; init; }

    /// <summary>The words of the mapping's first key, separated by spaces, with which this key may stand there; null: any.</summary>
    public string? For { get; init; }

    /// <summary>Whether the key must be there with the words of <see cref="For"/>.</summary>
    public bool Required { get; init; }

    /// <summary>Whether the word <c>none</c> is among a first key's, and meant where it is left out: there is no such thing as the mapping.</summary>
    public bool OrNone { get; init; }

    /// <summary>The type whose keys stand below this one, where the property's type is a base of several; it is made where the key is left out.</summary>
    public Type? As { get; init; }
}
