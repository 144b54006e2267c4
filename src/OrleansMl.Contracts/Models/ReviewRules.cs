namespace OrleansMl.Contracts.Models;

/// <summary>The rules for approving which version of a model is served.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ReviewRules")]
public sealed record ReviewRules
{
    /// <summary>Whether the alias <c>champion</c> can move only to approved versions.</summary>
    [Id(0)]
    public bool IsRequired { get; init; }

    /// <summary>The only caller who may approve; if empty, anyone who may change what is served can approve.</summary>
    [Id(1)]
    public string Owner { get; init; } = "";
}
