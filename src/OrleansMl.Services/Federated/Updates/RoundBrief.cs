using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Packaging;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>What leaves and gateways go by in a round; it never changes while the round lasts.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RoundBrief")]
internal sealed record RoundBrief
{
    /// <summary>The round.</summary>
    [Id(0)]
    public required RoundPlan Plan { get; init; }

    /// <summary>The job's ask as it holds for this round: strategy, screening, encoding.</summary>
    [Id(1)]
    public required FederatedSpec Spec { get; init; }

    /// <summary>The oldest base round that an update may use. Equals the current round except for buffered rounds.</summary>
    [Id(2)]
    public required int Oldest { get; init; }

    /// <summary>The base of the round before, for screening by direction; null in the first.</summary>
    [Id(3)]
    public ArtifactId? PreviousBase { get; init; }

    /// <summary>The median norm of the last round's updates; 0: not known.</summary>
    [Id(4)]
    public double MedianNorm { get; init; }

    /// <summary>The package whose model file gets the weights, or null if the start version's own file does.</summary>
    [Id(10)]
    public DevicePackage? Template { get; init; }
}
