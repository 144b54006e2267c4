using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Maintenance;
using OrleansMl.Services.Operations;
using Polly;

namespace OrleansMl.Services.Erasure;

/// <summary>
/// Cleans this silo's disk for the erasures that it missed, and updates their receipts. A silo that loses the cluster exits, so it can
/// have missed only the erasures that exist when it starts.
/// </summary>
internal sealed partial class ErasureCatchUp(
    IErasureStore store,
    IGrainFactory grains,
    ILocalSiloDetails silo,
    IOptions<SiloMetadata> metadata,
    TimeProvider time,
    ILogger<ErasureCatchUp> logger,
    IImmediateCollector? collector = null
) : BackgroundService
{
    // An attempt returns whether all erasures are caught up.
    private static readonly RetryPolicy Retry = new(
        new()
        {
            MaxRetryAttempts = int.MaxValue,
            Delay = TimeSpan.FromSeconds(1),
            MaxDelay = TimeSpan.FromMinutes(1),
            BackoffType = DelayBackoffType.Exponential,
            ShouldHandle = args => new(args.Outcome.Result is false),
        }
    );

    private readonly string _name = metadata.Value.Metadata.GetValueOrDefault(SiloMetadataKeys.Name)
        ?? "";

    private readonly HashSet<string> _cleared = [];
    private HashSet<string>? _atStart;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Retry.ExecuteAsync(
            async () =>
            {
                try
                {
                    return await TryCatchUpAsync(stoppingToken);
                }
                catch (Exception error) when (!stoppingToken.IsCancellationRequested)
                {
                    LogFailed(error);
                    return false;
                }
            },
            time,
            stoppingToken
        );

    private async Task<bool> TryCatchUpAsync(CancellationToken cancellationToken)
    {
        var states = await store.ListStatesAsync(cancellationToken);
        _atStart ??= [.. states.Select(state => state.Receipt.Id)];
        var missed = states
            .Where(state =>
                _atStart.Contains(state.Receipt.Id) && !state.CleanedSilos.Contains(_name)
            )
            .ToList();

        // An unfinished erasure may still release files, and may yet reach this silo itself.
        var finished = missed
            .Where(state => state.Receipt.FinishedAt is not null)
            .Select(state => state.Receipt.Id)
            .ToList();
        if (finished.Count == 0)
            return missed.Count == 0;

        if (!_cleared.IsSupersetOf(finished))
            await grains.GetGrain<ISiloCachesGrain>(_name).ClearAsync(cancellationToken);
        _cleared.UnionWith(finished);

        if (
            collector is not null
            && await grains
                .GetGrain<ISiloStorageGrain>(_name)
                .CollectAsync(only: null, dryRun: false, cancellationToken)
                is { KeptFiles: > 0 }
        )
            return false;

        var listed = StorageCleanup.NameInReceipts(silo.Name, silo.SiloAddress);
        foreach (var id in finished)
            await store.UpdateAsync(
                id,
                state => ErasureReceipts.AddCleanedSilo(state, _name, listed),
                cancellationToken
            );
        LogApplied(finished.Count);
        return finished.Count == missed.Count;
    }

    [LoggerMessage(
        LogLevel.Information,
        "Deleted this silo's caches and unreferenced files for {Count} erasures that it missed."
    )]
    private partial void LogApplied(int count);

    [LoggerMessage(
        LogLevel.Warning,
        "The erasures that this silo missed could not be applied; will retry."
    )]
    private partial void LogFailed(Exception error);
}
