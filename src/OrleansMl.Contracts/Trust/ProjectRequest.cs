namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request to create a project.</summary>
public sealed record ProjectRequest
{
    /// <summary>The project's name, which has 1 to 30 characters. Allowed characters are lower-case letters, digits, <c>_</c> and <c>-</c>.</summary>
    public required string Name { get; init; }

    /// <summary>A description of the project's purpose, up to 500 characters long.</summary>
    public string? Description { get; init; }

    /// <summary>The project's quotas. By default, the project's usage is unlimited.</summary>
    public ProjectQuotas? Quotas { get; init; }

    /// <summary>
    /// An idempotency key chosen by the caller. A repeated request with the same key returns the existing project instead of a conflict
    /// error.
    /// </summary>
    public string? CommandId { get; init; }
}
