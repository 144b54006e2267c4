using OrleansMl.Core.Feedback;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>One version's outcomes for the predictions of one step of a canary.</summary>
/// <param name="Quality">Null if the outcomes are reported values, which <paramref name="Values"/> then summarizes.</param>
public sealed record StepEvidence(
    int Step,
    bool IsCandidate,
    SampleSummary Values,
    ArmQuality? Quality
);
