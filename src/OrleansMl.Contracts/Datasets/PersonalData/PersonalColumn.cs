using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets.PersonalData;

/// <summary>A column that looks like personal data, or that you marked as personal when importing it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PersonalColumn")]
public sealed record PersonalColumn
{
    /// <summary>The column's name in the imported files.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>
    /// The kinds of personal data that the column's values resemble. The list is empty if nothing was detected. Such a column is reported only because you or an earlier import marked it as personal data.
    /// </summary>
    [Id(1)]
    public IReadOnlyList<PersonalDataKind> Kinds { get; init; } = [];

    /// <summary>Whether the personal data was found inside free text.</summary>
    [Id(2)]
    public bool InText { get; init; }

    /// <summary>
    /// The action that the import applied to the column. Null means that the import only flagged the column and stored it unchanged.
    /// </summary>
    [Id(3)]
    public PersonalDataAction? Action { get; init; }

    /// <summary>
    /// The project whose secret key was used to pseudonymize the column. Columns that were pseudonymized with the same key can be joined,
    /// because equal values get equal pseudonyms.
    /// </summary>
    [Id(4)]
    public string? KeyProject { get; init; }

    /// <summary>
    /// Whether the spellings of an integer, such as <c>68213</c> and <c>68213.0</c>, and both Unicode forms of an accent share a pseudonym.
    /// If false, values are hashed as they are written. It never changes for a column, because stored pseudonyms cannot be recomputed.
    /// </summary>
    [Id(5)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNormalized { get; init; }
}
