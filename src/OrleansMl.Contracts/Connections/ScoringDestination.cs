namespace OrleansMl.Contracts.Connections;

/// <summary>A database table or a bucket's folder that receives a scoring job's results. Writing the same results again changes nothing.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ScoringDestination")]
public sealed record ScoringDestination
{
    /// <summary>The name of a connection that belongs to the job's project and allows writes.</summary>
    [Id(0)]
    public required string Connection { get; init; }

    /// <summary>For a database: <c>table</c> or <c>schema.table</c>, without quotes. A missing table is created.</summary>
    [Id(1)]
    public string? Table { get; init; }

    /// <summary>For a database: the dataset columns that identify a row. Rows with a known key are updated, and the others are inserted.</summary>
    [Id(2)]
    public IReadOnlyList<string> Key { get; init; } = [];

    /// <summary>For a database: whether the last of several rows with the same key is written. By default, such rows fail the job.</summary>
    [Id(3)]
    public bool KeepLast { get; init; }

    /// <summary>For a bucket: the folder whose object <c>predictions.parquet</c> is created or replaced.</summary>
    [Id(4)]
    public string? Prefix { get; init; }

    /// <summary>The result columns to write in addition to the key; all of them if the list is empty.</summary>
    [Id(5)]
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>Compares all properties, and the lists by their elements.</summary>
    public bool Equals(ScoringDestination? other) =>
        ReferenceEquals(this, other)
        || (
            other is not null
            && (Connection, Table, KeepLast, Prefix)
                == (other.Connection, other.Table, other.KeepLast, other.Prefix)
            && Key.SequenceEqual(other.Key)
            && Columns.SequenceEqual(other.Columns)
        );

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Connection, Table, Prefix);
}
