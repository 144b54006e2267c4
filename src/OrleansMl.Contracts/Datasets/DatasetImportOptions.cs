using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets.PersonalData;

namespace OrleansMl.Contracts.Datasets;

/// <summary>How to import uploaded files.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetImportOptions")]
public sealed record DatasetImportOptions
{
    /// <summary>Begins a <see cref="CommandId"/> that is a hash of the rows. A repeated import may then have them in another order.</summary>
    public const string RowHashPrefix = "row-hash-";

    /// <summary>
    /// The file format: <c>idx</c>, <c>csv</c>, <c>xlsx</c>, <c>json</c> or <c>parquet</c>. If the format is null, the import detects it
    /// from the files' names and first bytes.
    /// </summary>
    [Id(0)]
    public string? Format { get; init; }

    /// <summary>
    /// The policy that assigns rows to splits. If no policy is given, a new import uses the default policy, and an append keeps the
    /// dataset's existing policy.
    /// </summary>
    [Id(1)]
    public SplitPolicy? Splits { get; init; }

    /// <summary>Column types that override the inferred ones, by column name.</summary>
    [Id(2)]
    public IReadOnlyDictionary<string, ColumnKind>? ColumnKinds { get; init; }

    /// <summary>Parsing options that override automatic detection.</summary>
    [Id(3)]
    public TableOptions? Table { get; init; }

    /// <summary>
    /// The names of the labels of an IDX (MNIST) file, or of the numbers in <c>ner_tags</c>. The first name stands for label 0, the second for label 1, and so on.
    /// </summary>
    [Id(4)]
    public IReadOnlyList<string>? ClassNames { get; init; }

    /// <summary>Whether to append the rows to the latest version, creating the next version.</summary>
    [Id(5)]
    public bool Append { get; init; }

    /// <summary>An idempotency key chosen by the caller. Repeating an import with the same key returns the original response.</summary>
    [Id(6)]
    public string? CommandId { get; init; }

    /// <summary>
    /// Whether to reuse the result of an identical earlier import instead of reading the files again. Imports are identical if they have
    /// the same files and options.
    /// </summary>
    [Id(7)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Reuse { get; init; }

    /// <summary>
    /// The default action for columns that look like personal data: drop, pseudonymize or keep. If you choose to pseudonymize, free-text columns are redacted instead. If you set no action, the import only warns about personal data.
    /// <see cref="PersonalColumns"/> overrides the default action for individual columns.
    /// </summary>
    [Id(40)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PersonalDataAction? PersonalData { get; init; }

    /// <summary>
    /// How to handle personal data in individual columns, as a map from column name to action. The dataset remembers each column's action
    /// and applies it to later imports.
    /// </summary>
    [Id(41)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, PersonalDataAction>? PersonalColumns { get; init; }

    /// <summary>
    /// Whether to skip unreadable or missing image files with a warning instead of failing. A skipped file of a folder gets no row. In a table,
    /// it becomes a missing value.
    /// </summary>
    [Id(70)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkipBadImages { get; init; }
}
