using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>What deleting a resource involves.</summary>
internal sealed record ResourceDescription
{
    /// <summary>What is always deleted with the resource, in the order of deletion.</summary>
    public IReadOnlyList<ResourceRef> Parts { get; init; } = [];

    /// <summary>What holds the resource's data. It is deleted after the parts, unless it is pinned or another resource needs it.</summary>
    public IReadOnlyList<ResourceRef> Belongings { get; init; } = [];

    /// <summary>What is deleted with the resource unless something else depends on it, such as a version's training run.</summary>
    public IReadOnlyList<ResourceRef> Attachments { get; init; } = [];

    public IReadOnlyList<Dependent> Dependents { get; init; } = [];

    /// <summary>The reason why not even force deletes the resource; usually null.</summary>
    public string? Obstacle { get; init; }

    /// <summary>The side effects of deleting this resource by itself.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The experiment or tracked run, by ID, that is the resource or its copy.</summary>
    public ResourceRef? Tracked { get; init; }

    /// <summary>The bytes of events in the database.</summary>
    public long RowBytes { get; init; }

    /// <summary>Whether the size must stay secret, as that of a private dataset.</summary>
    public bool HidesSize { get; init; }

    /// <summary>Whether retention policies keep the resource although a user may delete it.</summary>
    public bool IsRetained { get; init; }

    /// <summary>When the resource lost its last alias or ended.</summary>
    public DateTimeOffset? UsedUntil { get; init; }
}
