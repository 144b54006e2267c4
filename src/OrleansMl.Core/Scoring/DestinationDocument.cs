using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Scoring;

/// <summary>The <c>write_to</c> section of a scoring job.</summary>
public sealed record DestinationDocument
{
    [Key("A connection of the job's project that allows writes.")]
    [Text("a connection's name", 100, DocumentTexts.ResourcePattern)]
    public required string Connection { get; init; }

    [Key(
        "For a database: the table, optionally preceded by its schema and a dot. A missing table is created.",
        Unset = "none"
    )]
    [Text("a table's name", 257)]
    public string? Table { get; init; }

    [Key(
        "For a database: the dataset columns that identify a row. Rows with a known key are updated, and the others are inserted."
    )]
    [Count(0, 8)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Key { get; init; } = [];

    [Key(
        "For a database: whether to write the last of several rows with the same key, instead of failing."
    )]
    public bool KeepLast { get; init; }

    [Key(
        "For a bucket: the folder whose object predictions.parquet is created or replaced.",
        Unset = "none"
    )]
    [Text("a folder of the bucket", 900)]
    public string? Prefix { get; init; }

    [Key("The result columns to write in addition to the key.", Unset = "all")]
    [Count(0, 1_000)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string> Columns { get; init; } = [];

    public ScoringDestination ToDestination() =>
        new()
        {
            Connection = Connection,
            Table = Table,
            Key = Key,
            KeepLast = KeepLast,
            Prefix = Prefix,
            Columns = Columns,
        };
}
