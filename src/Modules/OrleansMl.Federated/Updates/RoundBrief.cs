using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Federated.Updates;

/// <summary>The round settings that leaves and gateways use. Constant for the duration of the round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RoundBrief")]
internal sealed record RoundBrief
{
    [Id(0)]
    public required RoundPlan Plan { get; init; }

    /// <summary>The job spec in effect for this round: strategy, screening and encoding.</summary>
    [Id(1)]
    public required FederatedSpec Spec { get; init; }

    /// <summary>The oldest base round that an update may use. Equals the current round except for buffered rounds.</summary>
    [Id(2)]
    public required int Oldest { get; init; }

    /// <summary>The previous round's base weights, for cosine screening. Null in the first round.</summary>
    [Id(3)]
    public ArtifactId? PreviousBase { get; init; }

    /// <summary>The previous round's median update norm, or 0 if unknown.</summary>
    [Id(4)]
    public double MedianNorm { get; init; }

    /// <summary>The package whose model file gets the weights, or null if the start version's own file does.</summary>
    [Id(10)]
    public DevicePackage? Template { get; init; }
}
