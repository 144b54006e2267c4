namespace OrleansMl.Contracts.Trust;

/// <summary>A project with its current use of compute and storage.</summary>
public sealed record ProjectDetails
{
    /// <summary>The project, its quotas and the resources that it shares.</summary>
    public required ProjectSnapshot Project { get; init; }

    /// <summary>The compute slots and storage that a project uses.</summary>
    public required ProjectUsage Usage { get; init; }

    /// <summary>The resources that other projects share with this project.</summary>
    public IReadOnlyList<ProjectShare> Received { get; init; } = [];
}
