using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Evaluations;

/// <summary>What an evaluation on devices compares with.</summary>
/// <param name="Weights">The compared version's weights, or null if devices score only the job's model.</param>
internal sealed record DeviceComparison(RoundComparison Comparison, DeviceFile? Weights)
{
    /// <summary>The job's weights without its new inputs, or null if it has none.</summary>
    public ArtifactId? WithoutNew { get; init; }
}
