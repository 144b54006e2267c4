namespace OrleansMl.Contracts.Trust;

/// <summary>The result of changing a project. The change has been stored durably.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectChangeResult")]
public sealed record ProjectChangeResult
{
    /// <summary>The project's current state; null if the project was deleted.</summary>
    [Id(0)]
    public ProjectSnapshot? Project { get; init; }

    /// <summary>
    /// The silos that did not confirm the change in time. A silo that missed the change applies it the next time it reloads the API keys
    /// and projects.
    /// </summary>
    [Id(1)]
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];
}
