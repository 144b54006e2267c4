namespace OrleansMl.Contracts.Trust;

/// <summary>The compute slots and storage that a project uses.</summary>
public sealed record ProjectUsage
{
    /// <summary>The project's use of compute slots, and its number of queued tasks.</summary>
    public required ComputeUsage Compute { get; init; }

    /// <summary>The size of the project's stored artifacts, in bytes.</summary>
    public required long StoredBytes { get; init; }
}
