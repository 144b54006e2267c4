using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Contracts.Datasets;

/// <summary>How to import uploaded files.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetImportOptions")]
public sealed record DatasetImportOptions
{
    /// <summary><c>idx</c>, <c>csv</c>, <c>xlsx</c>, <c>json</c> or <c>parquet</c>; null detects the format from the files' names and first bytes.</summary>
    [Id(0)]
    public string? Format { get; init; }

    /// <summary>How to split; null: the default policy, or the parent's when appending.</summary>
    [Id(1)]
    public SplitPolicy? Splits { get; init; }

    /// <summary>Column types that override the inferred ones, by column name.</summary>
    [Id(2)]
    public IReadOnlyDictionary<string, ColumnKind>? ColumnKinds { get; init; }

    /// <summary>Parsing options that override automatic detection.</summary>
    [Id(3)]
    public TableOptions? Table { get; init; }

    /// <summary>Class names for an integer label column of an IDX import, by number.</summary>
    [Id(4)]
    public IReadOnlyList<string>? ClassNames { get; init; }

    /// <summary>Whether to append the rows to the latest version, creating the next version.</summary>
    [Id(5)]
    public bool Append { get; init; }

    /// <summary>An idempotency key chosen by the caller: repeating it returns the original response.</summary>
    [Id(6)]
    public string? CommandId { get; init; }

    /// <summary>Whether to reuse the rows of an earlier import of the same files with the same options, without reading the files again.</summary>
    [Id(7)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Reuse { get; init; }

    /// <summary>What to do with every column that looks like personal data and has no action of its own: drop, pseudonymize (which redacts free text) or keep. Null only warns.</summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PersonalDataAction? PersonalData { get; init; }

    /// <summary>The action for each of these columns. The dataset remembers it and applies it to later imports.</summary>
    [Id(41)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, PersonalDataAction>? PersonalColumns { get; init; }
}
