using System.Text.RegularExpressions;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>A reference to a resource in a definition or in a running job.</summary>
/// <param name="User">The dependent that refers to the target.</param>
/// <param name="Kind">The resource's kind; null for a name in a document, which can be of any kind.</param>
/// <param name="Target">The name, optionally followed by <c>@</c> and a version or alias.</param>
internal sealed partial record ResourceUsage(Dependent User, ResourceKind? Kind, string Target)
{
    /// <summary>Whether the user adds versions, and needs none of the existing ones.</summary>
    public bool IsWrite { get; init; }

    /// <summary>Whether the user needs the resource to exist, but works with any of its versions.</summary>
    public bool TakesAnyVersion { get; init; }

    /// <summary>The user's snapshot or summary, from which the effect of a change is derived; null if no change affects the user.</summary>
    public object? Definition { get; init; }

    public string Name => Target.Split('@')[0];

    /// <summary>The version or alias; empty for the default version.</summary>
    public string Reference => Target.Split('@', 2) is [_, var reference] ? reference : "";

    /// <summary>Creates the usage of a definition that fails once the resource has no version left.</summary>
    public static ResourceUsage Needing(Dependent user, ResourceUse use) =>
        new(user, use.Kind, use.Name) { TakesAnyVersion = true };

    /// <summary>Creates a usage that blocks only if it names a version. Otherwise the user follows the newest version.</summary>
    public static ResourceUsage Following(Dependent user, ResourceKind? kind, string target) =>
        new(
            user with
            {
                IsBlocking = target.Split('@') is [_, [>= '0' and <= '9', ..]],
            },
            kind,
            target
        );

    /// <summary>Lists everything in a document that could be a name, with its version or alias.</summary>
    public static IEnumerable<string> FindNames(string? document) =>
        NameWithVersion().Matches(document ?? "").Select(match => match.Value).Distinct();

    [GeneratedRegex("[a-z0-9][a-z0-9._-]*(@[a-z0-9_-]+)?", RegexOptions.ExplicitCapture, 5_000)]
    private static partial Regex NameWithVersion();
}
