using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Federated;

/// <summary>The model that a federated job trains, and where its versions are registered.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedModel")]
public sealed record FederatedModel
{
    /// <summary>The version that provides the initial weights; null if it is trained from <see cref="Config"/>.</summary>
    [Id(0)]
    public ModelVersionId? Start { get; init; }

    /// <summary>A training configuration from which a run named <c>JOB-start</c> trains the initial model.</summary>
    [Id(1)]
    public string? Config { get; init; }

    /// <summary>The model under which the job registers new versions.</summary>
    [Id(2)]
    public required string RegisterAs { get; init; }

    /// <summary>The number of rounds between registered model versions. A version is always registered after the last round. With 0, only that final version is registered.</summary>
    [Id(3)]
    public int RegisterEvery { get; init; }

    /// <summary>Patterns of parameters that stay on the device, for example <c>heads.*</c>.</summary>
    [Id(4)]
    public IReadOnlyList<string> Personal { get; init; } = [];

    /// <summary>The number of models trained in parallel. Each device picks the one that fits its examples best; 1 means one model for all devices.</summary>
    [Id(5)]
    public int Clusters { get; init; } = 1;
}
