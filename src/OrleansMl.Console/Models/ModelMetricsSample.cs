using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Console.Models;

/// <summary>A point-in-time sample of a model's serving state and counters.</summary>
/// <param name="Statistics">Per-version counters since the silos started.</param>
/// <param name="Traffic">The current experiment's statistics, or null without a traffic policy.</param>
/// <param name="Residences">The locations where versions are loaded.</param>
/// <param name="At">The clock's timestamp.</param>
internal sealed record ModelMetricsSample(
    ServingPolicySnapshot Serving,
    IReadOnlyList<VersionStatistics> Statistics,
    TrafficSnapshot? Traffic,
    IReadOnlyList<ModelResidence> Residences,
    long At
)
{
    /// <summary>The number of successful calls.</summary>
    public long Answered => Statistics.Sum(version => version.Success.Count);

    /// <summary>Calls that failed.</summary>
    public long Failed => Statistics.Sum(version => version.Fail.Count);

    /// <summary>The durations of successful calls.</summary>
    public DurationStatistics Times =>
        Statistics.Aggregate(default(DurationStatistics), (sum, version) => sum + version.Success);

    /// <summary>The versions that were called, are loaded or are part of the experiment.</summary>
    public IReadOnlyList<int> Active =>
        [
            .. Statistics
                .Select(version => version.Version.Version)
                .Concat(Residences.Select(residence => residence.Version.Version))
                .Concat(Traffic?.Arms.Select(arm => arm.Version) ?? [])
                .Distinct()
                .OrderDescending(),
        ];
}
