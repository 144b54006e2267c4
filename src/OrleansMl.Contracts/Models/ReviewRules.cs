namespace OrleansMl.Contracts.Models;

/// <summary>The rules that determine whether a model's versions need approval before they are served, and who may approve them.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ReviewRules")]
public sealed record ReviewRules
{
    /// <summary>Whether the alias <c>champion</c> and the traffic policy can send requests only to approved versions.</summary>
    [Id(0)]
    public bool IsRequired { get; init; }

    /// <summary>
    /// The name of the only caller who may approve versions. If the name is empty, approval is open to anyone who may change which
    /// version is served.
    /// </summary>
    [Id(1)]
    public string Owner { get; init; } = "";
}
