namespace OrleansMl.Contracts.Datasets.PersonalData;

/// <summary>A column that looks like personal data, or that an import was told to treat as such.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PersonalColumn")]
public sealed record PersonalColumn
{
    /// <summary>The column's name in the imported files.</summary>
    [Id(0)]
    public required string Column { get; init; }

    /// <summary>What the values look like; empty if the caller or an earlier import chose the column.</summary>
    [Id(1)]
    public IReadOnlyList<PersonalDataKind> Kinds { get; init; } = [];

    /// <summary>Whether the personal data was found inside free text.</summary>
    [Id(2)]
    public bool InText { get; init; }

    /// <summary>What the import did; null if the column was only flagged and is stored unchanged.</summary>
    [Id(3)]
    public PersonalDataAction? Action { get; init; }

    /// <summary>For a pseudonymized column: the project whose key was used. Columns with the same key can be joined.</summary>
    [Id(4)]
    public string? KeyProject { get; init; }
}
