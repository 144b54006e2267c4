namespace OrleansMl.Contracts.Datasets.Sources;

/// <summary>The rows of a SQL query, or the objects under a prefix of a bucket.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetSource")]
public sealed record DatasetSource
{
    /// <summary>The maximum length of <see cref="Query"/>, in characters.</summary>
    public const int MaxQueryLength = 20_000;

    /// <summary>The maximum of <see cref="Lookback"/>.</summary>
    public const int MaxLookback = 1_000_000;

    /// <summary>The name of a connection of the dataset's project.</summary>
    [Id(0)]
    public required string Connection { get; init; }

    /// <summary>For a database: one <c>SELECT</c> statement.</summary>
    [Id(1)]
    public string? Query { get; init; }

    /// <summary>For a bucket: the prefix of the objects' keys, relative to the connection's own prefix.</summary>
    [Id(2)]
    public string? Prefix { get; init; }

    /// <summary>An integer, date or timestamp column of the query that grows as rows are added. Required to sync a query.</summary>
    [Id(3)]
    public string? Cursor { get; init; }

    /// <summary>The columns that identify a row, so that an update replaces it. If null, only a unique cursor can do that.</summary>
    [Id(4)]
    public IReadOnlyList<string>? Key { get; init; }

    /// <summary>How many of the newest rows a sync reads again to find rows that were committed late. The default is 10,000.</summary>
    [Id(5)]
    public int? Lookback { get; init; }
}
