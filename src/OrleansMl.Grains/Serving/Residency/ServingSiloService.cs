using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Grains.Scaling;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Services.Serving.Pipelines;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Grains.Serving.Residency;

/// <summary>
/// Handles serving calls from other silos. Work is moved to the thread pool, because a grain service's scheduler is
/// single-threaded.
/// </summary>
internal sealed class ServingSiloService(
    GrainId id,
    Silo silo,
    ILoggerFactory loggers,
    PredictorSessions sessions,
    ServingGpus gpus,
    PipelinePredictor predictor,
    PipelinePlans pipelines,
    ILocalSiloDetails details,
    ServingCounters counters,
    WarmSilos warm,
    Lazy<PredictionLog> predictions,
    GrainRebalancer rebalancer
) : GrainService(id, silo, loggers), IServingSiloService
{
    public Task<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) =>
        Task.Run(
            () => predictor.PredictHereAsync(version, request, cancellationToken).AsTask(),
            cancellationToken
        );

    public Task<ModelResidence> LoadAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => Task.Run(() => LoadHereAsync(version, cancellationToken), cancellationToken);

    public Task UnloadAsync(ModelVersionId version, CancellationToken cancellationToken) =>
        Task.Run(() => sessions.UnloadAsync(version), cancellationToken);

    public Task<IReadOnlyList<ModelResidence>> IndexAsync(CancellationToken cancellationToken) =>
        Task.FromResult(sessions.Index());

    public Task<ServingReport> ReportAsync(long known, CancellationToken cancellationToken)
    {
        // Read the revision first, so that a concurrent change is included in the next report.
        var revision = sessions.Revision;
        return Task.FromResult(
            new ServingReport
            {
                Revision = revision,
                Warm = revision == known ? null : sessions.Warm,
                Waiting = sessions.Waiting,
                IsWarmingUp = !warm.LocalWarmUp.IsCompleted,
                CallsPerSecond = rebalancer.MeasureCallsPerSecond(),
                Gpus = gpus.Report(),
            }
        );
    }

    public async Task<int[]> CountPendingRowsAsync(
        string model,
        PredictionId[] ids,
        CancellationToken cancellationToken
    )
    {
        await predictions.Value.StoreAsync(model, ids, cancellationToken);
        return new int[ids.Length];
    }

    public Task<string[]> StorePredictionsAsync(CancellationToken cancellationToken) =>
        Task.Run(() => predictions.Value.TryFlushAsync(cancellationToken), cancellationToken);

    public Task<IReadOnlyList<VersionStatistics>> StatisticsAsync(
        string? model,
        int? version,
        CancellationToken cancellationToken
    )
    {
        var residents = sessions.Index().ToDictionary(resident => resident.Version);
        return Task.FromResult<IReadOnlyList<VersionStatistics>>([
            .. counters
                .All.Where(counted =>
                    (model is null || counted.Version.Name == model)
                    && (version is null || counted.Version.Version == version)
                )
                .Select(counted =>
                    WithResidence(counted.Read(), residents.GetValueOrDefault(counted.Version))
                ),
        ]);
    }

    private static VersionStatistics WithResidence(
        VersionStatistics statistics,
        ModelResidence? residence
    ) =>
        statistics with
        {
            MemoryBytes = residence?.MemoryBytes ?? 0,
            Placements = residence?.Placement is { } placement ? new[] { placement } : null,
            Engines = residence?.Engine is { } engine ? new[] { engine } : null,
        };

    private async Task<ModelResidence> LoadHereAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (await pipelines.GetAsync(version, cancellationToken) is null)
            return await sessions.LoadAsync(version, cancellationToken);
        // A pipeline uses no memory itself; only its models do.
        await predictor.LoadAsync(version, cancellationToken);
        return new ModelResidence
        {
            Version = version,
            Silo = details.Name,
            State = ModelResidenceState.Ready,
        };
    }
}
