using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>The keys under <c>evaluation</c>.</summary>
internal sealed record EvaluationContent
{
    public const string Devices = "devices";

    [Key(
        "Where the model is evaluated: on 'dataset' in the cluster, or on the devices' held-out examples in separate rounds."
    )]
    [Words("dataset", Devices)]
    public string Source { get; init; } = "dataset";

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

    [Key(
        "With 'source: devices', the largest number of examples that one device contributes. Privacy noise grows in proportion to it.",
        Unset = "10,000, or 20 with differential privacy"
    )]
    [Range(1, 1_000_000)]
    public int? MaxExamples { get; init; }

    [Key(
        "With 'source: devices', a version with the same architecture and preprocessing that is scored on the same examples. An alias is resolved before each evaluation.",
        Unset = "the promotion's alias or the champion, if the job continues that model or a rule names the champion"
    )]
    [Text(
        "a model version: name, name@version or name@alias",
        DocumentTexts.ReferenceLength,
        DocumentTexts.ModelPattern
    )]
    public ModelStepReference? CompareWith { get; init; }

    [Key(
        "With 'source: devices', the fraction of devices that never train this model and alone evaluate it, if the fleet is large enough. Use 0 if the model is only for the devices that train it, as in a consortium."
    )]
    [Range(0, 0.5)]
    public double HeldOut { get; init; } = 0.2;

    [Key("With 'source: devices', the lowest value of a numeric target.", Unset = "none")]
    [Range(-1e15, 1e15)]
    public double? TargetMin { get; init; }

    [Key("With 'source: devices', the highest value of a numeric target.", Unset = "none")]
    [Range(-1e15, 1e15)]
    public double? TargetMax { get; init; }
}
