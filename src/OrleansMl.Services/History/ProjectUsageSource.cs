using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.History;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.History;

/// <summary>Samples each project's queue, compute slots and storage. Only the oldest active silo does so.</summary>
internal sealed class ProjectUsageSource(
    IProjects projects,
    IComputeUsage compute,
    IStorageUsage storage,
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ILocalSiloDetails here,
    IHostApplicationLifetime lifetime,
    TimeProvider time
) : IHistorySource
{
    // Measuring the storage lists all artifact references, so the pause after a measurement grows with its duration.
    private const int StoragePauseFactor = 1_000;
    private static readonly TimeSpan MaxStoragePause = TimeSpan.FromMinutes(10);

    private Dictionary<string, ComputeUsage> _previous = [];
    private DateTimeOffset _previousAt;
    private Task<Dictionary<string, long>>? _measuring;
    private DateTimeOffset _measuredAt;
    private TimeSpan _storagePause;
    private Dictionary<string, long> _storedBytes = [];

    public async Task<IReadOnlyList<HistorySample>> SampleAsync(
        DateTimeOffset start,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (!IsOldestSilo())
        {
            _previous = [];
            return [];
        }

        Dictionary<string, ComputeUsage> usages = [];
        foreach (var project in projects.Names)
            usages[project] = await compute.GetAsync(project, cancellationToken);
        await RefreshStoredBytesAsync(now);

        HistorySample[] samples =
        [
            .. usages.Select(usage => new HistorySample(
                HistoryScope.Project,
                usage.Key,
                start,
                now,
                Measure(usage.Key, usage.Value, now)
            )),
        ];
        _previous = usages;
        _previousAt = now;
        return samples;
    }

    private HistoryValues Measure(string project, ComputeUsage usage, DateTimeOffset now)
    {
        var values = new HistoryValues().Measure(HistoryField.QueuedTasks, usage.QueuedTasks);
        if (_storedBytes.TryGetValue(project, out var bytes))
            values.Measure(HistoryField.StoredBytes, bytes);

        var elapsed = now - _previousAt;
        foreach (var (accelerator, total) in usage.SlotHours)
        {
            if (total == 0 && accelerator != Accelerators.Cpu)
                continue;

            // The difference includes tasks that ran between two samples. It is negative if the pool lost unsaved usage in a crash.
            var hours =
                total
                - _previous.GetValueOrDefault(project)?.SlotHours.GetValueOrDefault(accelerator);
            if (hours is { } used and >= 0 && elapsed > TimeSpan.Zero)
                values
                    .Count(HistoryField.SlotHours, used, accelerator)
                    .Measure(
                        HistoryField.Slots,
                        Math.Round(used / elapsed.TotalHours, 2),
                        accelerator
                    );
            else
                values.Measure(
                    HistoryField.Slots,
                    usage.SlotsInUse.GetValueOrDefault(accelerator),
                    accelerator
                );
        }
        return values;
    }

    /// <summary>Measures in the background, since the first measurement of a large object store can take minutes.</summary>
    private async Task RefreshStoredBytesAsync(DateTimeOffset now)
    {
        if (_measuring is null && (now - _measuredAt).Duration() >= _storagePause)
        {
            _measuring = MeasureStorageAsync(lifetime.ApplicationStopping);
            _measuredAt = now;
        }
        if (_measuring is not { IsCompleted: true } finished)
            return;

        _measuring = null;
        _storedBytes = [];
        _storedBytes = await finished;
    }

    private async Task<Dictionary<string, long>> MeasureStorageAsync(
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        _storagePause = MaxStoragePause;

        Dictionary<string, long> sizes = [];
        foreach (var project in projects.Names)
            sizes[project] = await storage.GetStoredBytesAsync(project, cancellationToken);

        var pause = StoragePauseFactor * time.GetElapsedTime(started);
        _storagePause = pause < MaxStoragePause ? pause : MaxStoragePause;
        return sizes;
    }

    private bool IsOldestSilo() =>
        here.SiloAddress.Equals(
            membership
                .CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active)
                .Select(member => member.SiloAddress)
                .OrderBy(address => address.Generation)
                .ThenBy(address => address)
                .FirstOrDefault()
        );
}
