using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

// What the pool reports about itself: waiting reasons, usage by project, and the gauges for autoscalers.
internal sealed partial class WorkPoolGrain : IPoolQueries
{
    // Usage is part of every write. This bounds what a silo failure loses while long tasks run and nothing else changes.
    private static readonly TimeSpan UsageWritePeriod = TimeSpan.FromMinutes(1);
    private DateTimeOffset _writtenAt;

    public Task<string?> GetWaitingReasonAsync(WorkKey work, CancellationToken cancellationToken) =>
        Task.FromResult(_leasing.FindWaitingReason(work, time.GetUtcNow()));

    public Task<ComputeUsage> GetUsageAsync(string project, CancellationToken cancellationToken) =>
        Task.FromResult(_leasing.UsageOf(project, time.GetUtcNow()));

    /// <summary>Loads the projects if this silo has just started. Without them, the first leases would ignore the quotas.</summary>
    private async Task LoadProjectsAsync(CancellationToken cancellationToken)
    {
        if (keys.Revision >= 0)
            return;

        var requestedAt = time.GetTimestamp();
        var ring = GrainFactory.GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key);
        keys.Apply(await ring.GetAsync(cancellationToken), requestedAt);
    }

    /// <summary>Persists the usage if it is due. No request waits for this write, so leases are still renewed while the database is slow.</summary>
    private async Task SaveUsageAsync()
    {
        if (
            _leasing.Leases.Count == 0
            || _write is { IsCompleted: false }
            || time.GetUtcNow() - _writtenAt < UsageWritePeriod
        )
            return;

        try
        {
            await (_write = WriteAsync());
        }
        catch (UnavailableException error)
        {
            LogSaveFailed(error);
        }
    }

    private static void RecordDemand(Func<string, SlotDemand> getDemand)
    {
        foreach (var accelerator in Accelerators.All)
        {
            var demand = getDemand(accelerator);
            var tag = GrainTelemetry.Tag("accelerator", accelerator);
            GrainTelemetry.QueueDepth.Record(demand.Queued, tag);
            GrainTelemetry.SlotsBusy.Record(demand.Busy, tag);
        }
    }
}
