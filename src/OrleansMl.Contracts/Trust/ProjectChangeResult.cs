namespace OrleansMl.Contracts.Trust;

/// <summary>The result of a durable change to a project.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectChangeResult")]
public sealed record ProjectChangeResult
{
    /// <summary>The project's current state; null if the project was deleted.</summary>
    [Id(0)]
    public ProjectSnapshot? Project { get; init; }

    /// <summary>
    /// The silos that did not confirm the change in time. A silo that missed the change applies it when the silo next reloads the API keys
    /// and projects.
    /// </summary>
    [Id(1)]
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];
}
