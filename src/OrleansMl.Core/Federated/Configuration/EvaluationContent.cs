using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Federated.Configuration;

/// <summary>The keys under <c>evaluation</c>.</summary>
internal sealed record EvaluationContent
{
    [Key(
        "The central dataset on which the weights are scored. If no version is given, the latest version at job submission is used.",
        Unset = "none"
    )]
    [Text(DocumentTexts.Dataset, DocumentTexts.ReferenceLength, DocumentTexts.DatasetPattern)]
    public DatasetReference? Dataset { get; init; }

    [Key("The split to evaluate.")]
    [Words("train", "validation", "test")]
    public string Split { get; init; } = "test";

    [Key("Number of rounds between evaluations.")]
    [Range(1, 1_000_000)]
    public int Every { get; init; } = 1;

    [Key(
        "Number of rounds between on-device evaluations, which run before local training; 0 disables them."
    )]
    [Range(0, 1_000_000)]
    public int DevicesEvery { get; init; }
}
