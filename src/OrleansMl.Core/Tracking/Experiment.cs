namespace OrleansMl.Core.Tracking;

/// <summary>A named group of tracked runs. Times are milliseconds since the Unix epoch.</summary>
public sealed record Experiment
{
    /// <summary>The name of each project's default experiment, without the project's prefix.</summary>
    public const string DefaultName = "Default";

    /// <summary>The ID, which is unique in the cluster. The default project's default experiment has the ID 0.</summary>
    public required long Id { get; init; }

    /// <summary>The project that owns the experiment and its runs.</summary>
    public required string Project { get; init; }

    /// <summary>The full name, with the project's prefix: <c>shop.My experiment</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The URI under which runs store artifacts: <c>mlflow-artifacts:/ID</c>, unless the creator chose another.</summary>
    public required string ArtifactLocation { get; init; }

    /// <summary>Whether this experiment receives the project's runs that name no experiment.</summary>
    public bool IsDefault { get; init; }

    /// <summary>Whether the experiment is deleted. It can be restored until it is purged.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>When the experiment was created.</summary>
    public long CreationTime { get; init; }

    /// <summary>When the experiment was last renamed, deleted or restored.</summary>
    public long LastUpdateTime { get; init; }

    /// <summary>The tags.</summary>
    public IReadOnlyDictionary<string, string> Tags { get; init; } =
        new Dictionary<string, string>();

    /// <summary>Returns the URI under which a run of this experiment stores artifacts.</summary>
    public string ArtifactUriOf(string runId)
    {
        var query = ArtifactLocation.Contains("://", StringComparison.Ordinal)
            ? ArtifactLocation.IndexOf('?', StringComparison.Ordinal)
            : -1;
        var end = query < 0 ? ArtifactLocation.Length : query;
        return $"{ArtifactLocation[..end].TrimEnd('/')}/{runId}/artifacts{ArtifactLocation[end..]}";
    }
}
