namespace OrleansMl.Contracts.Deletion;

/// <summary>Options for deleting a resource. By default, it is moved to the trash unless it is in use.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeleteOptions")]
public sealed record DeleteOptions
{
    /// <summary>Whether to only report what would happen.</summary>
    [Id(0)]
    public bool DryRun { get; init; }

    /// <summary>Whether to delete the resource even if it is in use or pinned. A running resource is cancelled first.</summary>
    [Id(1)]
    public bool Force { get; init; }

    /// <summary>Whether to delete the resource permanently, even if it is already in the trash.</summary>
    [Id(2)]
    public bool Purge { get; init; }

    /// <summary>The <see cref="DeletionResult.Confirmation"/> of a dry run. The deletion fails with a conflict if it would differ from that.</summary>
    [Id(3)]
    public string? Confirmation { get; init; }
}
