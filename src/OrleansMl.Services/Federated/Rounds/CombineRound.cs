using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Packaging;
using OrleansMl.Services.Federated.Aggregation;

namespace OrleansMl.Services.Federated.Rounds;

/// <summary>The ask to make the next weights of a round whose leaves are sealed.</summary>
internal sealed record CombineRound
{
    /// <summary>The round.</summary>
    public required RoundPlan Round { get; init; }

    /// <summary>The job's ask as it holds for this round.</summary>
    public required FederatedSpec Spec { get; init; }

    /// <summary>All leaves' results, by number.</summary>
    public required IReadOnlyList<LeafResult> Leaves { get; init; }

    /// <summary>What the strategy kept of the round before; null: nothing yet.</summary>
    public ArtifactId? ServerState { get; init; }

    /// <summary>The version whose model file gets the weights.</summary>
    public required ModelVersionId Start { get; init; }

    /// <summary>Whether a version is due: the answer has <see cref="CombinedRound.Onnx"/>.</summary>
    public bool Register { get; init; }

    /// <summary>Whether the next weights are scored on the central dataset.</summary>
    public bool Evaluate { get; init; }

    /// <summary>Eligible devices when the round opened.</summary>
    public long Population { get; init; }

    /// <summary>What was spent of the privacy budget before this round; null: nothing.</summary>
    public PrivacySpent? Privacy { get; init; }

    /// <summary>What came of the newest round that succeeded: only its model files are still to be made. Null: the round is combined.</summary>
    public CombinedRound? Made { get; init; }

    /// <summary>The package whose model file gets the weights, or null if the start version's own file does.</summary>
    public DevicePackage? Template { get; init; }

    /// <summary>The running statistics among the shared tensors, or null if there are none.</summary>
    public BatchNormStatistics? Statistics { get; init; }
}
