using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Core.Federated.Configuration;

/// <summary>The keys under <c>model</c>.</summary>
internal sealed record ModelContent
{
    [Key(
        "The version that provides the initial weights; an alias is resolved when the job is submitted.",
        Unset = "trained from the configuration in config"
    )]
    [Text(
        "a model version: name, name@version or name@alias",
        DocumentTexts.ReferenceLength,
        DocumentTexts.ModelPattern
    )]
    public ModelStepReference? Start { get; init; }

    [Key(
        "A training configuration whose run produces the initial version.",
        Unset = "the version given by start"
    )]
    [Text("a training configuration as a string", 256 << 10)]
    public string? Config { get; init; }

    [Key(
        "The model under which the job registers its versions.",
        Unset = "the initial version's model"
    )]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? RegisterAs { get; init; }

    [Key(
        "Number of rounds between registered versions. The last round is always registered. With 0, no other round is registered."
    )]
    [Range(0, 1_000_000)]
    public int RegisterEvery { get; init; }

    [Key("Parameters that stay on the devices, for example heads.*.")]
    [Count(0, 100)]
    [Text("a parameter name, optionally with the wildcard *", 500)]
    public IReadOnlyList<string> Personal { get; init; } = [];

    [Key(
        "Number of models trained in parallel. Each device picks the model that best fits its data. The models are registered as NAME-cluster-0 and so on."
    )]
    [Range(1, ClusterTensors.Most)]
    public int Clusters { get; init; } = 1;
}
