namespace OrleansMl.Contracts.Deletion;

/// <summary>A deleted resource that can be restored.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrashEntry")]
public sealed record TrashEntry
{
    /// <summary>The resource.</summary>
    [Id(0)]
    public required ResourceRef Resource { get; init; }

    /// <summary>The resource whose deletion included this one; null if it was deleted directly.</summary>
    [Id(1)]
    public ResourceRef? DeletedWith { get; init; }

    /// <summary>The bytes that purging frees, as measured at the deletion; 0 if it was deleted with another resource.</summary>
    [Id(2)]
    public long Bytes { get; init; }

    /// <summary>When it was deleted.</summary>
    [Id(3)]
    public DateTimeOffset DeletedAt { get; init; }

    /// <summary>Who deleted it.</summary>
    [Id(4)]
    public string DeletedBy { get; init; } = "";

    /// <summary>When it will be purged.</summary>
    [Id(5)]
    public DateTimeOffset PurgeAt { get; init; }
}
