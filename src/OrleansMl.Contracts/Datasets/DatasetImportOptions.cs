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

    /// <summary>How rows are assigned to splits. If null, an import uses the default policy, and an append keeps the dataset's policy.</summary>
    [Id(1)]
    public SplitPolicy? Splits { get; init; }

    /// <summary>Column types that override the inferred ones, by column name.</summary>
    [Id(2)]
    public IReadOnlyDictionary<string, ColumnKind>? ColumnKinds { get; init; }

    /// <summary>Parsing options that override automatic detection.</summary>
    [Id(3)]
    public TableOptions? Table { get; init; }

    /// <summary>The class names for the labels 0, 1, … of an IDX import.</summary>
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

    /// <summary>The default action for columns that look like personal data: drop, pseudonymize or keep. With pseudonymize, free-text columns are redacted instead. If null, the import only warns. <see cref="PersonalColumns"/> overrides the default for single columns.</summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PersonalDataAction? PersonalData { get; init; }

    /// <summary>The personal-data action for each named column. The dataset remembers these actions and applies them to later imports.</summary>
    [Id(41)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, PersonalDataAction>? PersonalColumns { get; init; }
}
