using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Monitoring;

/// <summary>The stored monitoring data of one model version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.VersionWatchState")]
internal sealed record VersionWatchState
{
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The profile's key. Counts from different profiles are not comparable.</summary>
    [Id(1)]
    public required string Profile { get; init; }

    /// <summary>The total over all closed windows, or null if there are none.</summary>
    [Id(2)]
    public WindowCounts? Total { get; init; }

    /// <summary>The newest closed windows, oldest first.</summary>
    [Id(3)]
    public IReadOnlyList<WindowCounts> Closed { get; init; } = [];

    /// <summary>Windows up to this number are closed.</summary>
    [Id(4)]
    public long ClosedThrough { get; init; } = -1;

    /// <summary>When the first call was counted.</summary>
    [Id(5)]
    public DateTimeOffset Since { get; init; }

    /// <summary>The number of consecutive measurements beyond the threshold, by rule and feature.</summary>
    [Id(6)]
    public IReadOnlyDictionary<string, int> Streaks { get; init; } = new Dictionary<string, int>();

    /// <summary>What the detector of out-of-distribution rows cannot do; null without a detector.</summary>
    [Id(7)]
    public IReadOnlyList<string>? Problems { get; init; }

    /// <summary>What the checks for incidents and rejections remember; null before their first window.</summary>
    [Id(8)]
    public InputWatchState? Inputs { get; init; }
}
