namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request to create a project.</summary>
public sealed record ProjectRequest
{
    /// <summary>The name: 1 to 30 lower-case letters, digits, <c>_</c> and <c>-</c>.</summary>
    public required string Name { get; init; }

    /// <summary>What the project is for, up to 500 characters.</summary>
    public string? Description { get; init; }

    /// <summary>The project's quotas. Default: unlimited.</summary>
    public ProjectQuotas? Quotas { get; init; }

    /// <summary>An idempotency key chosen by the caller: a repeated request returns the project instead of a conflict.</summary>
    public string? CommandId { get; init; }
}
