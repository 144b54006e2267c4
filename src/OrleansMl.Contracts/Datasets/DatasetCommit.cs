namespace OrleansMl.Contracts.Datasets;

/// <summary>The ask to make a version of shards already in the artifact store.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetCommit")]
public sealed record DatasetCommit
{
    /// <summary>Chosen by the caller: the same id gets the first answer again.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The version that it extends, which must be the newest; null starts afresh.</summary>
    [Id(1)]
    public int? AppendTo { get; init; }

    /// <summary>The columns; when appending, the same names, kinds and shapes as the parent's.</summary>
    [Id(2)]
    public required IReadOnlyList<DatasetColumn> Schema { get; init; }

    /// <summary>The new files; SinceVersion is set by the grain.</summary>
    [Id(3)]
    public required IReadOnlyList<DatasetShard> NewShards { get; init; }

    /// <summary>How rows were split.</summary>
    [Id(4)]
    public required SplitPolicy Splits { get; init; }

    /// <summary>Over the whole version, the parent's rows included.</summary>
    [Id(5)]
    public required IReadOnlyList<SplitStatistics> Statistics { get; init; }

    /// <summary>Where it came from, for people.</summary>
    [Id(6)]
    public string Source { get; init; } = "";

    /// <summary>For a model's answers: how they were made.</summary>
    [Id(7)]
    public DatasetLineage? Lineage { get; init; }

    /// <summary>What was decided about the files while they were read, a sentence an entry.</summary>
    [Id(8)]
    public IReadOnlyList<string> Reading { get; init; } = [];

    /// <summary>The same as options, for files that are appended.</summary>
    [Id(9)]
    public TableOptions? Form { get; init; }

    /// <summary>The files that it was read from; null: it was made otherwise, or their bytes are not known.</summary>
    [Id(10)]
    public DatasetOrigin? Origin { get; init; }

    /// <summary>How far it has a topic's events; null: as the version that it extends.</summary>
    [Id(11)]
    public DatasetEvents? Events { get; init; }

    /// <summary>How many of the last files of the version that it extends the new ones take the place of; they have the same rows and more.</summary>
    [Id(12)]
    public int Rewrites { get; init; }

    /// <summary>What a check of the new rows found; null: they were not checked.</summary>
    [Id(13)]
    public DatasetVerdict? Verdict { get; init; }

    /// <summary>Replaces the parent's shards with ones that hold the same rows in other splits; null keeps them.</summary>
    [Id(14)]
    public IReadOnlyList<DatasetShard>? ParentShards { get; init; }

    /// <summary>
    /// Set when <see cref="NewShards"/> lists all shards of the version. They keep their <see cref="DatasetShard.SinceVersion"/> unless it is 0, and
    /// <see cref="AppendTo"/> must be the newest version, or null when all are blocked.
    /// </summary>
    [Id(20)]
    public DatasetRevision? Revision { get; init; }
}
