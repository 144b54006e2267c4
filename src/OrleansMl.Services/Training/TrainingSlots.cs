using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Training;

/// <summary>Lists the cluster's compute slots, for work that must not start without one.</summary>
public sealed class TrainingSlots(
    IGrainFactory grains,
    ISiloStatusOracle silos,
    ISiloMetadataCache metadata,
    TimeProvider time
)
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Returns the pool. A pool that has just moved to another silo knows no slots until the next reports arrive, so the
    /// method waits for these if any silo is configured to train.
    /// </summary>
    public async Task<TrainingPoolSnapshot> GetPoolAsync(CancellationToken cancellationToken)
    {
        var grain = grains.GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key);
        var began = time.GetTimestamp();
        while (true)
        {
            var pool = await grain.GetAsync(cancellationToken);
            if (
                pool.Slots.Count > 0
                || !MayAnySiloTrain()
                || time.GetElapsedTime(began) >= ReportTimeout
            )
                return pool;

            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    /// <summary>Checks the silos' metadata, which is available before they report their slots.</summary>
    public bool MayAnySiloTrain() =>
        silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Any(MayTrain);

    // The key is missing until a silo's metadata arrives.
    private bool MayTrain(SiloAddress silo) =>
        metadata.GetSiloMetadata(silo).Metadata.GetValueOrDefault(SiloMetadataKeys.Accelerators)
            is not "";
}
