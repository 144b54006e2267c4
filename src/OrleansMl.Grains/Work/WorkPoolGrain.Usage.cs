using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Work;
using OrleansMl.Services.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Work;

// Waiting reasons and usage by project.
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
            _write = WriteAsync();
            await _write;
        }
        catch (UnavailableException error)
        {
            LogSaveFailed(error);
        }
    }
}
