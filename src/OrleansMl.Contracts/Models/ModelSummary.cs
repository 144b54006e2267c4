namespace OrleansMl.Contracts.Models;

/// <summary>A model's summary in the catalog, serialized with <see cref="ContractsJson"/>.</summary>
public sealed record ModelSummary
{
    /// <summary>The model's name.</summary>
    public required string Name { get; init; }

    /// <summary>The number of the latest version that can be served; 0 if no version can be served.</summary>
    public required int LatestVersion { get; init; }

    /// <summary>The version number that each alias points to.</summary>
    public required IReadOnlyDictionary<string, int> Aliases { get; init; }

    /// <summary>When the model's first version was registered.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>When the model's newest version was registered.</summary>
    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>Whether the model's versions are pipelines that combine other models.</summary>
    public bool IsPipeline { get; init; }

    /// <summary>The proposed versions that await approval; null if no proposal is pending.</summary>
    public IReadOnlyList<int>? PendingVersions { get; init; }
}
