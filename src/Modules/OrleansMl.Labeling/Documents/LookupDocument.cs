using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Labeling.Documents;

/// <summary>The table in which a labeling function looks rows up.</summary>
public sealed record LookupDocument
{
    /// <summary>The lookup dataset.</summary>
    [Key("The dataset that serves as the lookup table.")]
    [Text(DocumentTexts.Dataset, DocumentTexts.ReferenceLength, DocumentTexts.DatasetPattern)]
    public required DatasetReference Dataset { get; init; }

    /// <summary>The row's columns.</summary>
    [Key(
        "The columns whose values are looked up to label a row. Matching is exact and case-sensitive."
    )]
    [Count(1, 10)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public required IReadOnlyList<string> Keys { get; init; }

    /// <summary>The table's columns.</summary>
    [Key(
        "The columns to search in the lookup dataset, one for each column in 'keys'.",
        Unset = "the same names as in 'keys'"
    )]
    [Count(1, 10)]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public IReadOnlyList<string>? Match { get; init; }

    /// <summary>The table's column with classes.</summary>
    [Key(
        "The lookup dataset's column that holds the class to vote for.",
        Unset = "the class in the function's 'vote' key"
    )]
    [Text(DocumentTexts.Column, DocumentTexts.ColumnLength)]
    public string? Value { get; init; }
}
