using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Scoring;

/// <summary>Scores a stored request or a dataset version, resuming after the last recorded chunk.</summary>
internal sealed class ScoringWork(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    DatasetScoring datasets,
    RequestScoring requests,
    BulkCompute compute,
    ScoreDelivery delivery,
    ModelSignatures signatures,
    IModelSource models,
    IProjects projects,
    IOptions<ScoringOptions> options,
    TimeProvider time
) : IWork<InferenceJobSnapshot, ScoringStep>
{
    /// <summary>The name of this task kind and of its slots.</summary>
    public const string Kind = "scoring";

    public async Task<ScoringStep> RunAsync(
        WorkContext<InferenceJobSnapshot, ScoringStep> work,
        CancellationToken stop
    )
    {
        var job = work.Document;
        projects.Require(job.Id, ResourceUses.Of(job.Spec));

        var report = new ChunkReporter(grains, projects, delivery, work, time, stop);
        var batchRows = options.Value.BatchRows;

        JobResult result;
        if (job.Spec.Dataset is not { } dataset)
            result = await requests.RunAsync(
                job,
                await signatures.GetAsync(job.Spec.Model, stop),
                batchRows,
                report,
                stop
            );
        else
        {
            var manifest =
                await grains
                    .GetGrain<IDatasetGrain>(dataset.Name)
                    .GetVersionAsync(dataset.Version, stop)
                ?? throw new NotFoundException($"Dataset version {dataset} was not found.");
            // Every attempt joins the same versions at the same time, so that a resumed job does not mix values.
            var rows = RowSource.Of(manifest) with
            {
                FeatureSources = job.Spec.FeatureSources,
                Now = job.SubmittedAt,
                AllowsOrder = true,
                Kept = job.Spec.PredictionIds
                    ? KeptColumns.Of(
                        (
                            await grains
                                .GetGrain<IModelServingGrain>(job.Spec.Model.Name)
                                .GetAsync(stop)
                        )
                            .Policy
                            .Retraining
                    )
                    : [],
            };
            using var inputs = await signatures.OfRowsAsync(job.Spec.Model, rows, stop);
            if (job.Spec.WriteTo is { } destination)
                await delivery.CheckAsync(
                    job.Id,
                    destination,
                    ScoringPlan
                        .Of(inputs, job.Spec.Keep, job.Spec.Prefix, job.Spec.PredictionIds)
                        .Schema,
                    stop
                );

            var training = await GrainRetry.CallAsync(
                () => TrainingDatasets.FindAsync(models, grains, artifacts, job.Spec.Model, stop),
                time,
                stop
            );

            if (await TakesLargeCallsAsync(job.Spec, stop))
                batchRows *= LightJobs.BatchFactor;

            await using var slot = await compute.LoadAsync(work, [job.Spec.Model], stop);
            result = await datasets
                .OnSlot(slot)
                .RunAsync(
                    job,
                    manifest,
                    inputs,
                    training is { Policy: null } ? training.Schema : [],
                    batchRows,
                    report,
                    stop
                );
        }

        return new ScoringStep { Result = result.Result, Dataset = result.Dataset };
    }

    // Prediction IDs, monitoring and limits work call by call, so larger calls would change their results.
    private async Task<bool> TakesLargeCallsAsync(
        InferenceJobSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (
            spec.PredictionIds
            || !await compute.IsLightJobAsync(spec.Model, spec.Rows, cancellationToken)
        )
            return false;

        var serving = await GrainRetry.CallAsync(
            async () => await models.GetPolicyAsync(spec.Model.Name, cancellationToken),
            time,
            cancellationToken
        );
        return serving.Policy is { Watch: null, Limits: null };
    }

    private sealed class ChunkReporter(
        IGrainFactory grains,
        IProjects projects,
        ScoreDelivery delivery,
        WorkContext<InferenceJobSnapshot, ScoringStep> work,
        TimeProvider time,
        CancellationToken stop
    ) : IScoringReport
    {
        private long _rowsDone = InferenceJobState.RowsOf(work.Document.Chunks);

        public async Task ChunkAsync(JobChunk chunk, CancellationToken cancellationToken)
        {
            // A long job stops at the next chunk when a share is revoked.
            projects.Require(work.Id, ResourceUses.Of(work.Document.Spec));

            if (chunk.Index == 0 && await FindBlockWarningAsync() is { } warning)
                chunk = chunk with
                {
                    Notes = (chunk.Notes ?? new JobNotes()) with { BlockedDataWarning = warning },
                };

            _rowsDone += InferenceJobState.RowsOf([chunk]);
            await work.ReportAsync(
                _rowsDone,
                work.Document.Spec.Rows,
                "rows",
                new ScoringStep { Chunk = chunk }
            );
        }

        public async Task<DatasetVersionId> CommitAsync(
            string dataset,
            DatasetCommit commit,
            CancellationToken cancellationToken
        ) =>
            (
                await GrainRetry.CallAsync(
                    () => grains.GetGrain<IDatasetGrain>(dataset).CommitAsync(commit, stop),
                    time,
                    stop
                )
            ).Id;

        public Task DeliverAsync(DatasetManifest scores, CancellationToken cancellationToken) =>
            delivery.WriteAsync(
                work.Id,
                work.Document.Spec.WriteTo!,
                scores,
                RequireCurrentAsync,
                cancellationToken
            );

        private async Task RequireCurrentAsync()
        {
            projects.Require(work.Id, ResourceUses.Of(work.Document.Spec));
            await work.ReportAsync(_rowsDone, work.Document.Spec.Rows, "rows", new ScoringStep());
        }

        private async Task<string?> FindBlockWarningAsync() =>
            work.Document.Spec.Dataset is { } dataset
                ? await GrainRetry.CallAsync(
                    () => BlockedRows.FindWarningAsync(grains, dataset, stop),
                    time,
                    stop
                )
                : null;
    }
}
