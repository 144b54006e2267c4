using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>The keys under <c>model</c>.</summary>
internal sealed record ModelContent : ModelTuning
{
    [Key(
        "The model version that provides the initial weights. If you give an alias, it is resolved to a version when the job is submitted.",
        Unset = "the job starts from 'input_features' and 'output_features', or from 'config'"
    )]
    [Text(
        "a model version: name, name@version or name@alias",
        DocumentTexts.ReferenceLength,
        DocumentTexts.ModelPattern
    )]
    public ModelStepReference? Start { get; init; }

    [Key(
        "A training configuration that is run first to produce the job's initial model.",
        Unset = "the version given by 'start'"
    )]
    [Text("a training configuration as a string", 256 << 10)]
    public string? Config { get; init; }

    [Key(
        "The model name under which the job registers new versions.",
        Unset = "the name of the model that the job starts from, or else the job's"
    )]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string? RegisterAs { get; init; }

    [Key(
        "How often to register a new model version, in rounds. A version is always registered after the last round. If set to 0, only that final version is registered."
    )]
    [Range(0, 1_000_000)]
    public int RegisterEvery { get; init; }

    [Key(
        "Names of the model parameters that stay on the devices. The wildcard * is allowed, as in 'heads.*'."
    )]
    [Count(0, 100)]
    [Text("a parameter name, optionally with the wildcard *", 500)]
    public IReadOnlyList<string> Personal { get; init; } = [];

    [Key(
        "Number of models trained in parallel. Each device picks the model that best fits its data. The models are registered as NAME-cluster-0 and so on."
    )]
    [Range(1, ClusterTensors.Most)]
    public int Clusters { get; init; } = 1;

    [Key(
        "Whether devices get an ONNX training graph, which the device SDKs need. If true, the job waits until a compute slot has built it. If false, devices must bring their own training code.",
        Unset = "true, but a configured network starts without a graph if none can be built"
    )]
    public bool? Graph { get; init; }

    [Key(
        "In a job that starts from its features, the widths of a network's hidden layers.",
        Unset = "an additive model"
    )]
    [Count(1, 8)]
    [Range(1, 4_096)]
    public IReadOnlyList<int> Hidden { get; init; } = [];

    /// <summary>Returns the features that the job starts from, or that it adds to its start version. Returns null if it has none.</summary>
    public TableFeatures? ToFeatures() =>
        this is { Config: null, Inputs.Count: > 0 }
        // An imported model's inputs have the other types.
        && (
            Start is null
            || Inputs.Any(input =>
                input.Type is FeatureType.Number or FeatureType.Category or FeatureType.Binary
            )
        )
            ? new(Inputs, Outputs, Hidden)
            : null;
}
