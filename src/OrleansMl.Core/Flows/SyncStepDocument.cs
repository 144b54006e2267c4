using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Parsing;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Flows;

/// <summary>Appends the new rows of a database or bucket to a dataset.</summary>
public sealed record SyncStepDocument : IUsesResources
{
    [Key("The dataset to sync. The first sync creates it.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public required string Dataset { get; init; }

    [Key("A connection of the dataset's project.", Unset = "the source of the last sync")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? Connection { get; init; }

    [Key("For a database: one SELECT statement.", Unset = "none")]
    [Text("a SELECT statement", DatasetSource.MaxQueryLength)]
    public string? Query { get; init; }

    [Key("For a bucket: the prefix of the objects' keys.", Unset = "none")]
    [Text("a prefix", 1_024)]
    public string? Prefix { get; init; }

    [Key("An integer, date or timestamp column that grows as rows are added.", Unset = "none")]
    [Text("a column name", 200)]
    public string? Cursor { get; init; }

    [Key("The columns that identify a row, so that an update replaces it.", Unset = "none")]
    [Text("a column name", 200)]
    [Count(1, 32)]
    public IReadOnlyList<string> Key { get; init; } = [];

    [Key("How many of the newest rows are read again to find late rows.", Unset = "10,000")]
    [Range(1, DatasetSource.MaxLookback)]
    public int? Lookback { get; init; }

    [Key("Read the entire source and replace the dataset's rows.")]
    public bool Full { get; init; }

    [Key(
        "The encoding of the files that are not UTF-8, such as windows-1252.",
        Unset = "the dataset's setting"
    )]
    [Text("the name of an encoding", 50)]
    public string? Encoding { get; init; }

    [Key("Column types to use instead of the source's types.", Unset = "those of the last sync")]
    [Count(1, 2_000, Keys = "column names")]
    public IReadOnlyDictionary<string, ColumnKind> Columns { get; init; } =
        new Dictionary<string, ColumnKind>();

    [Key("The column for a split by time.", Unset = "that of the last sync")]
    [Text("a column name", 200)]
    public string? Time { get; init; }

    [Key(
        "A column whose rows with the same value stay in one split.",
        Unset = "that of the last sync"
    )]
    [Text("a column name", 200)]
    public string? Group { get; init; }

    [Key("What to do with each column that holds personal data.", Unset = "the dataset's setting")]
    [Count(1, 2_000, Keys = "column names")]
    public IReadOnlyDictionary<string, PersonalDataAction> PersonalColumns { get; init; } =
        new Dictionary<string, PersonalDataAction>();

    public IEnumerable<ResourceUse> GetUses() => [ResourceUse.Store(ResourceKind.Dataset, Dataset)];

    public ImportSpec ToImport()
    {
        if (
            Connection is null
            && this is not { Query: null, Prefix: null, Cursor: null, Key: [], Lookback: null }
        )
            throw new InvalidInputException(
                "query, prefix, cursor, key and lookback require a connection."
            );

        var source = Connection is null
            ? null
            : new DatasetSource
            {
                Connection = Connection,
                Query = Query,
                Prefix = Prefix,
                Cursor = Cursor,
                Key = Key.Count > 0 ? Key : null,
                Lookback = Lookback,
            };
        var options = new DatasetImportOptions
        {
            ColumnKinds = Columns.Count > 0 ? Columns : null,
            PersonalColumns = PersonalColumns.Count > 0 ? PersonalColumns : null,
            Splits = (Time ?? Group) is null
                ? null
                : new SplitPolicy { Time = Time, Group = Group },
        };
        return ImportSpec.ForSync(
            Dataset,
            new()
            {
                Source = source,
                Options = options,
                Full = Full,
            }
        ) with
        {
            DatasetEncoding = Encoding is null ? null : StrictText.Find(Encoding).WebName,
        };
    }
}
