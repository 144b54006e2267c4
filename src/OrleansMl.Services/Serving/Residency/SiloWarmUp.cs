using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>
/// Prepares a new silo for traffic: it fetches the routes of the versions that the other silos are serving and, with the role <c>serve</c>,
/// loads those versions. The silo counts as warm afterwards, even if loads failed or timed out.
/// </summary>
internal sealed partial class SiloWarmUp(
    PeerReports peers,
    PredictorSessions sessions,
    ModelRoutes routes,
    WarmSilos warm,
    ILocalSiloDetails here,
    IOptions<PredictorOptions> options,
    TimeProvider time,
    ILogger<SiloWarmUp> logger
) : BackgroundService
{
    // Silos keep replaced versions until they need the memory, so being loaded does not mean being in use.
    private static readonly TimeSpan RecentUse = TimeSpan.FromMinutes(10);

    private List<ModelVersionId> _versions = [];

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        var indexes = await Task.WhenAll(
            peers.Peers.Select(silo =>
                peers.QueryAsync(
                    silo,
                    service => service.IndexAsync(cancellationToken),
                    cancellationToken
                )
            )
        );
        _versions = SelectVersions(indexes.SelectMany(index => index ?? []));

        // With nothing to load, the silo is warm before it starts to listen.
        if (_versions.Count == 0)
            warm.Add(here.SiloAddress);
        else
            await base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var limit = options.Value.WarmUpTimeout;
        var started = time.GetTimestamp();
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            stoppingToken,
            timeout.Token
        );
        var parallel = new ParallelOptions
        {
            // Downloads overlap with loads, and a stalled download does not block the rest.
            MaxDegreeOfParallelism = 2 * options.Value.ConcurrentLoads,
            CancellationToken = either.Token,
        };

        try
        {
            await Parallel.ForEachAsync(_versions, parallel, PrepareAsync);
            var elapsed = time.GetElapsedTime(started);
            LogWarm(_versions.Count, elapsed.TotalSeconds);
        }
        catch (OperationCanceledException) when (!stoppingToken.IsCancellationRequested)
        {
            LogTimedOut(limit);
        }
        warm.Add(here.SiloAddress);
    }

    /// <summary>Selects the most recently used versions that fit in this silo together.</summary>
    private List<ModelVersionId> SelectVersions(IEnumerable<ModelResidence> residents)
    {
        var since = time.GetUtcNow() - RecentUse;
        var inUse = residents
            .Where(each => each.State == ModelResidenceState.Ready && each.UsedAt >= since)
            .OrderByDescending(each => each.UsedAt)
            .DistinctBy(each => each.Version);

        List<ModelVersionId> selected = [];
        var freeBytes = options.Value.MaxSessionBytes;
        foreach (var resident in inUse)
        {
            if (resident.MemoryBytes > freeBytes || selected.Count == options.Value.SessionLimit)
                continue;
            freeBytes -= resident.MemoryBytes;
            selected.Add(resident.Version);
        }
        return selected;
    }

    private async ValueTask PrepareAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await routes.GetAsync(version.Name, cancellationToken);
            if (sessions.Available)
                await sessions.LoadAsync(version, cancellationToken);
        }
        catch (Exception error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            LogSkipped(version, error.Message);
        }
    }

    [LoggerMessage(LogLevel.Information, "Warmed up for {Count} model versions in {Seconds:F1} s.")]
    private partial void LogWarm(int count, double seconds);

    [LoggerMessage(LogLevel.Information, "The warm-up skipped model version {Version}: {Error}")]
    private partial void LogSkipped(ModelVersionId version, string error);

    [LoggerMessage(
        LogLevel.Warning,
        "The warm-up did not finish within {Limit} (OrleansMl:Predictor:WarmUpTimeout). The remaining model versions load on their first request."
    )]
    private partial void LogTimedOut(TimeSpan limit);
}
