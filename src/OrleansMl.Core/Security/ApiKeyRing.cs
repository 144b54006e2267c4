using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>A snapshot of all API keys.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyRing")]
public sealed record ApiKeyRing
{
    /// <summary>A revision number that increases with every change to the API keys or projects.</summary>
    [Id(0)]
    public required long Revision { get; init; }

    /// <summary>All keys, including revoked and expired ones, oldest first.</summary>
    [Id(1)]
    public required IReadOnlyList<ApiKeyCredential> Keys { get; init; }

    /// <summary>The cluster's projects; null if no project has ever been created or changed.</summary>
    [Id(2)]
    public IReadOnlyList<ProjectSnapshot>? Projects { get; init; }
}
