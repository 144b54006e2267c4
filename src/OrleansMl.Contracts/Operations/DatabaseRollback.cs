namespace OrleansMl.Contracts.Operations;

/// <summary>A period whose changes the database may have lost, because a replica was promoted or a backup was restored under running silos.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatabaseRollback")]
public sealed record DatabaseRollback
{
    /// <summary>The time of the last heartbeat that the database kept; null if it kept none.</summary>
    [Id(0)]
    public DateTimeOffset? From { get; init; }

    /// <summary>When a silo detected the rollback.</summary>
    [Id(1)]
    public required DateTimeOffset To { get; init; }

    /// <summary>Whether a commit is known to be lost. Otherwise an asynchronous replica was promoted, which may lack the last second or two of a silo that died.</summary>
    [Id(2)]
    public bool IsCertain { get; init; }

    /// <summary>A sentence that names the period.</summary>
    [Id(3)]
    public required string Description { get; init; }
}
