using Orleans.Concurrency;
using Orleans.Placement;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Learners.Ranges;

/// <summary>Serves the keys of the partitions that its silo has leased to the other silos.</summary>
[GrainType("key-ranges")]
[Immovable]
[OnNamedSilo]
[Reentrant]
internal sealed class KeyRangesGrain(KeyRanges ranges) : Grain, IKeyRangesGrain
{
    public Task<KeyView> ReadAsync(
        RangeAddress range,
        KeyQuery query,
        CancellationToken cancellationToken
    ) => ranges.Get(range).ReadAsync(query, cancellationToken).AsTask();

    public Task<RangeReport> ReportAsync(
        RangeAddress range,
        int top,
        CancellationToken cancellationToken
    ) => Task.Run(() => ranges.Get(range).ReportAsync(top, cancellationToken), cancellationToken);
}
