namespace OrleansMl.Contracts.Trust;

/// <summary>A snapshot of all API keys.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyRing")]
public sealed record ApiKeyRing
{
    /// <summary>Increases with every change.</summary>
    [Id(0)]
    public required long Revision { get; init; }

    /// <summary>The keys, revoked and expired ones as well, oldest first.</summary>
    [Id(1)]
    public required IReadOnlyList<ApiKeyCredential> Keys { get; init; }

    /// <summary>The projects; null if none was ever created or changed.</summary>
    [Id(2)]
    public IReadOnlyList<ProjectSnapshot>? Projects { get; init; }
}
