using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Federated.Configuration;

/// <summary>The keys under <c>evaluation</c>.</summary>
internal sealed record EvaluationContent
{
    [Key(
        "The dataset on which the server evaluates the global model. If you give no dataset version, the job uses the latest one at the time you submit it.",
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
        "How often devices evaluate the model on their own data, in rounds. A device evaluates before it trains. 0 disables on-device evaluation."
    )]
    [Range(0, 1_000_000)]
    public int DevicesEvery { get; init; }
}
