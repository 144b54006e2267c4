namespace OrleansMl.Contracts.Trust;

/// <summary>A change to a project, as sent from the gateway to the cluster.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectChange")]
public sealed record ProjectChange
{
    /// <summary>An idempotency key chosen by the caller: a repeated request with the same value has no further effect.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The change.</summary>
    [Id(1)]
    public required ProjectChangeKind Kind { get; init; }

    /// <summary>The project's name.</summary>
    [Id(2)]
    public required string Project { get; init; }

    /// <summary>For a new project: what it is for.</summary>
    [Id(3)]
    public string? Description { get; init; }

    /// <summary>For a new project or a change of quotas: the quotas.</summary>
    [Id(4)]
    public ProjectQuotas? Quotas { get; init; }

    /// <summary>The share to add or revoke.</summary>
    [Id(5)]
    public ProjectShare? Share { get; init; }

    /// <summary>The caller who made the request.</summary>
    [Id(6)]
    public string By { get; init; } = "";
}
