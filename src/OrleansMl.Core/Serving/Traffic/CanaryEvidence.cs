using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>The observations used to evaluate a canary.</summary>
/// <param name="Stable">The stable version's requests in this step or, if too few, in the last step that had enough.</param>
/// <param name="Candidate">The new version's calls in this step.</param>
/// <param name="StableOutcomes">Outcomes of the old version in the experiment.</param>
/// <param name="CandidateOutcomes">Outcomes of the new version in the experiment.</param>
/// <param name="Aliased">The version that the canary's alias points to; 0 if none.</param>
public sealed record CanaryEvidence(
    ArmTally Stable,
    ArmTally Candidate,
    OutcomeTally StableOutcomes,
    OutcomeTally CandidateOutcomes,
    int Aliased
)
{
    /// <summary>The old version's quality on ground truth, or null if it has none.</summary>
    public ArmQuality? StableQuality { get; init; }

    /// <summary>The new version's quality on ground truth, or null if it has none.</summary>
    public ArmQuality? CandidateQuality { get; init; }

    /// <summary>The outcomes by step. Where they are missing, all outcomes count as one step.</summary>
    public IReadOnlyList<StepEvidence> Steps { get; init; } = [];
}
