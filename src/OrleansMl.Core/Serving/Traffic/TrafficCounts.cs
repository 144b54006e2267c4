using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>One process's counts for a stage since the last collection.</summary>
/// <param name="Arms">Calls by version.</param>
/// <param name="Shadows">Comparisons by pair.</param>
public sealed record TrafficCounts(
    TrafficStage Stage,
    IReadOnlyList<ArmTally> Arms,
    IReadOnlyList<ShadowStatistics> Shadows
);
