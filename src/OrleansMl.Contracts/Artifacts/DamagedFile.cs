namespace OrleansMl.Contracts.Artifacts;

/// <summary>A stored file that is missing, or has a copy whose hash is wrong.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DamagedFile")]
public sealed record DamagedFile
{
    /// <summary>The SHA-256 of the file's intact content.</summary>
    [Id(0)]
    public required string Sha256 { get; init; }

    /// <summary>What is wrong, and where.</summary>
    [Id(1)]
    public required string Problem { get; init; }

    /// <summary>The model versions, dataset versions and other resources that need the file, such as <c>model/churn@7</c>.</summary>
    [Id(2)]
    public IReadOnlyList<string> Owners { get; init; } = [];

    /// <summary>Whether the store or a running silo has an intact copy.</summary>
    [Id(3)]
    public bool HasIntactCopy { get; init; }

    /// <summary>Whether this verification repaired every damaged copy.</summary>
    [Id(4)]
    public bool IsRepaired { get; init; }
}
