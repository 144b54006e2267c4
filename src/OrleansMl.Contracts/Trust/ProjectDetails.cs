namespace OrleansMl.Contracts.Trust;

/// <summary>A project with its usage.</summary>
public sealed record ProjectDetails
{
    /// <summary>The project, its quotas and the resources that it shares.</summary>
    public required ProjectSnapshot Project { get; init; }

    /// <summary>What the project uses.</summary>
    public required ProjectUsage Usage { get; init; }

    /// <summary>The resources that other projects share with this one.</summary>
    public IReadOnlyList<ProjectShare> Received { get; init; } = [];
}
