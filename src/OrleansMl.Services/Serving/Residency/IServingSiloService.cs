using Orleans.Services;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>A per-silo grain service that exposes its loaded models to other silos.</summary>
[Alias("oml.IServingSiloService")]
internal interface IServingSiloService : IGrainService
{
    [Alias("Predict")]
    Task<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    );

    [Alias("Load")]
    Task<ModelResidence> LoadAsync(ModelVersionId version, CancellationToken cancellationToken);

    [Alias("Unload")]
    Task UnloadAsync(ModelVersionId version, CancellationToken cancellationToken);

    [Alias("Index")]
    Task<IReadOnlyList<ModelResidence>> IndexAsync(CancellationToken cancellationToken);

    /// <summary>Reports the silo's state. Loaded versions are omitted if the caller's revision is current.</summary>
    [Alias("Report")]
    Task<ServingReport> ReportAsync(long known, CancellationToken cancellationToken);

    /// <summary>Only release 0.8.0 calls this. It stores the predictions, and returns that none of their rows is pending.</summary>
    [Alias("CountPendingRows")]
    Task<int[]> CountPendingRowsAsync(
        string model,
        PredictionId[] ids,
        CancellationToken cancellationToken
    );

    /// <summary>Stores the silo's predictions now, and returns the models for which that failed.</summary>
    [Alias("StorePredictions")]
    Task<string[]> StorePredictionsAsync(CancellationToken cancellationToken);

    [Alias("Statistics")]
    Task<IReadOnlyList<VersionStatistics>> StatisticsAsync(
        string? model,
        int? version,
        CancellationToken cancellationToken
    );
}
