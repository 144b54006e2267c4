using OrleansMl.Contracts;

namespace OrleansMl.Core.Models;

/// <summary>The model of a step: <c>name</c>, or <c>name@reference</c> with a version's number, an alias or <c>latest</c>.</summary>
/// <param name="Reference">Empty to resolve by the model's traffic policy or alias, like a request without a reference.</param>
public readonly record struct ModelStepReference(string Model, string Reference)
{
    /// <summary>Parses a reference; returns null if it is malformed.</summary>
    public static ModelStepReference? Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var at = text.IndexOf('@', StringComparison.Ordinal);
        var name = at < 0 ? text : text[..at];
        var reference = at < 0 ? "" : text[(at + 1)..];
        return ResourceName.IsValid(name) && (at < 0 || ResourceName.IsValid(reference))
            ? new(name, reference)
            : null;
    }

    /// <inheritdoc/>
    public override string ToString() => Reference.Length == 0 ? Model : $"{Model}@{Reference}";
}
