using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.FirstTraffic;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>
/// What the checks of a version's requests carry from window to window. With little traffic, short blocks show a gross fault soon, and long
/// blocks show a subtle one later.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.InputWatchState")]
public sealed record InputWatchState
{
    [Id(0)]
    public BlockStream ShortBlocks { get; init; } = new();

    [Id(1)]
    public BlockStream LongBlocks { get; init; } = new();

    /// <summary>The IDs of the active alerts that only long blocks show, so that a short block cannot clear them.</summary>
    [Id(2)]
    public IReadOnlyList<string> Subtle { get; init; } = [];

    /// <summary>The latest block's incidents that raised no alert, in words.</summary>
    [Id(3)]
    public IReadOnlyList<string> Harmless { get; init; } = [];

    /// <summary>The requests of the closed windows that were too few to judge their rejections. It has no features.</summary>
    [Id(4)]
    public WindowCounts? Requests { get; init; }

    /// <summary>The start of the first of those windows that had a rejection.</summary>
    [Id(5)]
    public DateTimeOffset? RejectedSince { get; init; }

    /// <summary>Null unless the version's history is learned from its requests.</summary>
    [Id(6)]
    public TrafficIntake? Intake { get; init; }
}
