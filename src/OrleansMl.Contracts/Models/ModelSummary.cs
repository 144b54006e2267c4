namespace OrleansMl.Contracts.Models;

/// <summary>A model's summary in the catalogue, serialized with <see cref="ContractsJson"/>.</summary>
public sealed record ModelSummary
{
    /// <summary>The model's name.</summary>
    public required string Name { get; init; }

    /// <summary>The latest version that can be served; 0 if there is none.</summary>
    public required int LatestVersion { get; init; }

    /// <summary>The version of each alias.</summary>
    public required IReadOnlyDictionary<string, int> Aliases { get; init; }

    /// <summary>When its first version was registered.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>When its newest version was registered.</summary>
    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>Whether its versions are pipelines of other models.</summary>
    public bool IsPipeline { get; init; }

    /// <summary>The proposed versions that await approval; null if there are none.</summary>
    public IReadOnlyList<int>? PendingVersions { get; init; }
}
