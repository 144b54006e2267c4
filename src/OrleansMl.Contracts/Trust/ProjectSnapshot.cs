namespace OrleansMl.Contracts.Trust;

/// <summary>
/// A project. It owns the resources and tasks whose names start with the project's name and a dot. For example, the project
/// <c>risk</c> owns the model <c>risk.churn</c>.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectSnapshot")]
public sealed record ProjectSnapshot
{
    /// <summary>The name of the default project, which owns every resource that belongs to no other project.</summary>
    public const string DefaultName = "default";

    /// <summary>The maximum length of a project's name, in characters.</summary>
    public const int MaxNameLength = 30;

    /// <summary>The project's name, which consists of lower-case letters, digits, <c>_</c> and <c>-</c>.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>A description of the project's purpose, or an empty string.</summary>
    [Id(1)]
    public string Description { get; init; } = "";

    /// <summary>When the project was created; null for the default project.</summary>
    [Id(2)]
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>The caller who created the project.</summary>
    [Id(3)]
    public string CreatedBy { get; init; } = "";

    /// <summary>The project's quotas.</summary>
    [Id(4)]
    public ProjectQuotas Quotas { get; init; } = ProjectQuotas.Unlimited;

    /// <summary>The resources of this project that other projects may read.</summary>
    [Id(5)]
    public IReadOnlyList<ProjectShare> Shares { get; init; } = [];
}
