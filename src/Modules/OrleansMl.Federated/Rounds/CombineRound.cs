using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Rounds;

/// <summary>A request to compute the next weights of a round whose leaves are sealed.</summary>
internal sealed record CombineRound
{
    public required RoundPlan Round { get; init; }

    /// <summary>The job spec in effect for this round.</summary>
    public required FederatedSpec Spec { get; init; }

    /// <summary>All leaves' results, by number.</summary>
    public required IReadOnlyList<LeafResult> Leaves { get; init; }

    /// <summary>The strategy's state from the previous round, or null.</summary>
    public ArtifactId? ServerState { get; init; }

    /// <summary>The version whose model file gets the weights; null if there is only a <see cref="Template"/>, or no model yet.</summary>
    public required ModelVersionId? Start { get; init; }

    /// <summary>The number of successful training rounds, if this is one.</summary>
    public int Step { get; init; } = 1;

    /// <summary>Whether a version is due, in which case the result includes <see cref="CombinedRound.Onnx"/>.</summary>
    public bool Register { get; init; }

    /// <summary>Whether the next weights are scored on the central dataset.</summary>
    public bool Evaluate { get; init; }

    /// <summary>In an evaluation round, what the devices compared with.</summary>
    public RoundComparison? Comparison { get; init; }

    /// <summary>In an evaluation round, whom its devices stand for.</summary>
    public EvaluatedDevices Evaluated { get; init; }

    /// <summary>In an evaluation round, the result for the same weights without the new inputs, if the job has any.</summary>
    public CombinedRound? WithoutNew { get; init; }

    /// <summary>The totals of the round that gave <see cref="ServerState"/>, if that is a curvature.</summary>
    public RoundTotals? Trained { get; init; }

    /// <summary>What the start version has learned, or null if only the job's examples count.</summary>
    public NewtonPrior? Prior { get; init; }

    /// <summary>What the job's features add to its start version, or null.</summary>
    public AddedFeatures? Added { get; init; }

    /// <summary>Eligible devices when the round opened.</summary>
    public long Population { get; init; }

    /// <summary>The privacy budget spent before this round, or null if none.</summary>
    public PrivacySpent? Privacy { get; init; }

    /// <summary>The latest successful round's result, if only its model files remain to be built. Null to aggregate the round.</summary>
    public CombinedRound? Made { get; init; }

    /// <summary>The package whose model file gets the weights, or null if the start version's own file does.</summary>
    public DevicePackage? Template { get; init; }

    /// <summary>The running statistics among the shared tensors, or null if there are none.</summary>
    public BatchNormStatistics? Statistics { get; init; }
}
