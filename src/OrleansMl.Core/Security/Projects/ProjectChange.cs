using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security.Projects;

/// <summary>A change to a project, as sent from the gateway to the cluster.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectChange")]
public sealed record ProjectChange
{
    /// <summary>An idempotency key chosen by the caller. A repeated request with the same key has no further effect.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The kind of change to make to the project.</summary>
    [Id(1)]
    public required ProjectChangeKind Kind { get; init; }

    /// <summary>The project's name.</summary>
    [Id(2)]
    public required string Project { get; init; }

    /// <summary>A description of the project's purpose, used when the project is created.</summary>
    [Id(3)]
    public string? Description { get; init; }

    /// <summary>The quotas to set when a project is created or its quotas are changed.</summary>
    [Id(4)]
    public ProjectQuotas? Quotas { get; init; }

    /// <summary>The resource to share or stop sharing, and the project that gains or loses access.</summary>
    [Id(5)]
    public ProjectShare? Share { get; init; }

    /// <summary>The caller who made the request.</summary>
    [Id(6)]
    public string By { get; init; } = "";
}
