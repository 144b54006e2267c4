using OrleansMl.Contracts.Trust;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>A reference to a resource in a definition or in a running job.</summary>
/// <param name="User">The dependent that refers to the target.</param>
/// <param name="Kind">The resource's kind; null for a name in a document, which can be of any kind.</param>
/// <param name="Target">The name, optionally followed by <c>@</c> and a version or alias.</param>
internal sealed record ResourceUsage(Dependent User, ResourceKind? Kind, string Target)
{
    /// <summary>Whether the user adds versions, and needs none of the existing ones.</summary>
    public bool IsWrite { get; init; }

    public string Name => Target.Split('@')[0];

    /// <summary>The version or alias; empty for the default version.</summary>
    public string Reference => Target.Split('@', 2) is [_, var reference] ? reference : "";
}
