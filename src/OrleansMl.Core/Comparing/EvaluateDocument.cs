using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Comparing;

/// <summary>The ask to score a model, beside another one on the same rows.</summary>
public record EvaluateDocument
{
    /// <summary>The model.</summary>
    [Key("The model: a version, an alias or latest.")]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public required string Model { get; init; }

    /// <summary>The other one.</summary>
    [Key("What it is compared with.", Unset = "its champion, where there is one")]
    [Text(DocumentTexts.Model, DocumentTexts.ReferenceLength, DocumentTexts.ModelPattern)]
    public string? Against { get; init; }

    /// <summary>The rows.</summary>
    [Key("The dataset whose rows both answer.", Unset = "that of the model's training")]
    [Text(DocumentTexts.Dataset, 112, DocumentTexts.DatasetPattern)]
    public string? Dataset { get; init; }

    /// <summary>Which of them.</summary>
    [Key("Its split; all: every row.")]
    [Words("test", "validation", "train", "all")]
    public string Split { get; init; } = "test";

    /// <summary>Parts of the rows that are scored by themselves.</summary>
    [Key(
        "Parts of the rows that are scored by themselves: a name, and a condition in SQL over the columns, or a column, each of whose values is a slice.",
        Unset = "none"
    )]
    [Text("a condition in SQL or a column", 1_000)]
    [Count(1, 50, Keys = "names")]
    public IReadOnlyDictionary<string, string> Slices { get; init; } =
        new Dictionary<string, string>();
}
