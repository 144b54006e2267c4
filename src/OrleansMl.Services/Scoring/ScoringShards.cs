using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Scoring;

/// <summary>Opens a job that scores a dataset, on its own silo or on one that helps.</summary>
public sealed class ScoringShards(
    IGrainFactory grains,
    ScoringCalls calls,
    IDatasetShards shards,
    ILocalArtifacts artifacts,
    BulkCompute compute,
    ModelSignatures signatures,
    IModelSource models,
    IOptions<ScoringOptions> options,
    TimeProvider time
) : IShardWork<InferenceJobSnapshot, ScoringChunk, ScoredChunk>
{
    public const string Name = "scores";

    // The most rows that an outcome can address.
    private const int MaxRowsPerId = 10_000;

    /// <inheritdoc/>
    public string Kind => Name;

    /// <inheritdoc/>
    public bool Helps => options.Value.Slots > 0;

    /// <inheritdoc/>
    public async Task<IShardWorker<ScoringChunk, ScoredChunk>> OpenAsync(
        InferenceJobSnapshot job,
        CancellationToken cancellationToken
    ) =>
        await OpenAsync(
            job,
            await ReadAsync(job.Spec.Dataset!.Value, cancellationToken),
            slot: null,
            cancellationToken
        );

    /// <summary>Returns a version that a job reads or extends.</summary>
    /// <exception cref="NotFoundException">It was deleted.</exception>
    public async Task<DatasetManifest> ReadAsync(
        DatasetVersionId dataset,
        CancellationToken cancellationToken
    ) =>
        await grains
            .GetGrain<IDatasetGrain>(dataset.Name)
            .GetVersionAsync(dataset.Version, cancellationToken)
        ?? throw new NotFoundException($"Dataset version {dataset} was not found.");

    /// <summary>Opens a job whose model runs on a compute slot, or else on the serving silos.</summary>
    public async Task<ChunkScorer> OpenAsync(
        InferenceJobSnapshot job,
        DatasetManifest manifest,
        ISlotModels? slot,
        CancellationToken cancellationToken
    )
    {
        var spec = job.Spec;
        var batchRows = await ChooseBatchRowsAsync(spec, cancellationToken);

        // Every attempt joins the same versions at the same time, so that a resumed job does not mix values.
        var rows = RowSource.Of(manifest) with
        {
            FeatureSources = spec.FeatureSources,
            Now = job.SubmittedAt,
            AllowsOrder = true,
            Kept = spec.PredictionIds
                ? KeptColumns.Of(
                    (
                        await grains
                            .GetGrain<IModelServingGrain>(spec.Model.Name)
                            .GetAsync(cancellationToken)
                    )
                        .Policy
                        .Retraining
                )
                : [],
        };
        var inputs = await signatures.OfRowsAsync(spec.Model, rows, cancellationToken);
        DatasetImages? images = null;
        try
        {
            images = await DatasetImages.OpenAsync(artifacts, manifest, cancellationToken);
            return new(calls.OnSlot(slot), shards, artifacts, job, inputs, images, batchRows)
            {
                Slot = slot,
            };
        }
        catch
        {
            images?.Dispose();
            inputs.Dispose();
            throw;
        }
    }

    // Prediction IDs, monitoring and limits work call by call, so larger calls would change their results.
    private async Task<int> ChooseBatchRowsAsync(
        InferenceJobSpec spec,
        CancellationToken cancellationToken
    )
    {
        var batchRows = options.Value.BatchRows;
        if (spec.PredictionIds)
            return Math.Min(batchRows, MaxRowsPerId);
        if (!await compute.IsLightJobAsync(spec.Model, spec.Rows, cancellationToken))
            return batchRows;

        var serving = await GrainRetry.CallAsync(
            async () => await models.GetPolicyAsync(spec.Model.Name, cancellationToken),
            time,
            cancellationToken
        );
        return serving.Policy is { Watch: null, Limits: null }
            ? batchRows * LightJobs.BatchFactor
            : batchRows;
    }
}
