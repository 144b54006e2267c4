using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Federated;

/// <summary>The model that a federated job trains, and where its versions are registered.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedModel")]
public sealed record FederatedModel
{
    /// <summary>The model version that provides the initial weights, or null if the job starts from <see cref="Config"/> or <see cref="Features"/>.</summary>
    [Id(0)]
    public ModelVersionId? Start { get; init; }

    /// <summary>
    /// The training configuration for the initial model. The training run is named after the job, with the suffix <c>-start</c>.
    /// </summary>
    [Id(1)]
    public string? Config { get; init; }

    /// <summary>The model name under which the job registers new versions.</summary>
    [Id(2)]
    public required string RegisterAs { get; init; }

    /// <summary>
    /// How often the job registers a model version, in rounds. Set to 0 to register only the final model. A model version is always
    /// registered after the last round.
    /// </summary>
    [Id(3)]
    public int RegisterEvery { get; init; }

    /// <summary>The model parameters that stay on each device and are not shared. Select them with name patterns, such as <c>heads.*</c>.</summary>
    [Id(4)]
    public IReadOnlyList<string> Personal { get; init; } = [];

    /// <summary>
    /// The number of models that the job trains in parallel, or 1 to train a single model for all devices. With several models, each device
    /// trains the model that fits its examples best.
    /// </summary>
    [Id(5)]
    public int Clusters { get; init; } = 1;

    /// <summary>The keys that say what devices train, such as <c>output_features</c> and <c>lora</c>, as JSON. Null if none is set.</summary>
    [Id(6)]
    public string? Tuning { get; init; }

    /// <summary>Whether the job has a training graph. If null, a configured network starts without one when none can be built.</summary>
    [Id(7)]
    public bool? Graph { get; init; }

    /// <summary>The features that the job starts from, or that it adds to <see cref="Start"/>, as JSON; otherwise null.</summary>
    [Id(8)]
    public string? Features { get; init; }
}
