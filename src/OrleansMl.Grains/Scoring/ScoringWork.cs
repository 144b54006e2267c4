using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Scoring;

/// <summary>Scores a stored request or a dataset version, resuming after the last recorded chunk.</summary>
internal sealed class ScoringWork(
    IGrainFactory grains,
    DatasetScoring datasets,
    ScoringShards shards,
    RequestScoring requests,
    BulkCompute compute,
    ScoreDelivery delivery,
    ModelSignatures signatures,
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
        var result = job.Spec.Dataset is { } dataset
            ? await ScoreDatasetAsync(work, dataset, report, stop)
            : await requests.RunAsync(
                job,
                await signatures.GetAsync(job.Spec.Model, stop),
                options.Value.BatchRows,
                report,
                stop
            );
        return new ScoringStep { Result = result.Result, Dataset = result.Dataset };
    }

    private async Task<JobResult> ScoreDatasetAsync(
        WorkContext<InferenceJobSnapshot, ScoringStep> work,
        DatasetVersionId dataset,
        ChunkReporter report,
        CancellationToken stop
    )
    {
        var job = work.Document;
        var manifest = await shards.ReadAsync(dataset, stop);
        var earlier = job.Spec.Increment?.AppendTo is { } version
            ? await shards.ReadAsync(new(job.Spec.Output!, version), stop)
            : null;

        await using var slot = await compute.LoadAsync(work, [job.Spec.Model], stop);
        using var scorer = await shards.OpenAsync(job, manifest, slot, stop);
        if (job.Spec.WriteTo is { } destination)
            await delivery.CheckAsync(job.Id, destination, scorer.Plan.Schema, stop);

        return await datasets.RunAsync(job, manifest, earlier, scorer, report, stop);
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

        public Task DeliverAsync(
            DatasetManifest scores,
            RejectedRows? rejected,
            CancellationToken cancellationToken
        ) =>
            delivery.WriteAsync(
                work.Id,
                work.Document.Spec.WriteTo!,
                scores,
                rejected,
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
