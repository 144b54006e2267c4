using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Parts;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Scoring;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Scoring;

/// <summary>Scores a dataset version in chunks, which any serving silo may take, and records them in row order.</summary>
public sealed class DatasetScoring(ShardJobs jobs)
{
    /// <summary>Runs the remainder of the job.</summary>
    /// <param name="job">The job's state at the start of the attempt.</param>
    /// <param name="earlier">The scores that the job appends to, if any.</param>
    /// <param name="report">Receives the results.</param>
    /// <param name="cancellationToken">Stops scoring after the current call.</param>
    /// <exception cref="InvalidInputException">No row can be scored.</exception>
    public async Task<JobResult> RunAsync(
        InferenceJobSnapshot job,
        DatasetManifest manifest,
        DatasetManifest? earlier,
        ChunkScorer scorer,
        IScoringReport report,
        CancellationToken cancellationToken
    )
    {
        var spec = job.Spec;
        var plan = scorer.Plan;
        var notes = job.Notes;
        var statistics = new StatisticsSum(new StatisticsLimits());
        List<JobChunk> chunks = [];
        await foreach (
            var scored in jobs.RunAsync(
                ScoringShards.Name,
                scorer,
                Divide(job, manifest, scorer),
                cancellationToken
            )
        )
        {
            var chunk = job.Chunks.ElementAtOrDefault(chunks.Count);
            if (chunk is null)
            {
                chunk = scored.Chunk with { Index = chunks.Count };
                await report.ChunkAsync(chunk, cancellationToken);
                notes = RowNotes.Join(notes, chunk.Notes);
            }
            chunks.Add(chunk);
            statistics.Add(scored.Statistics);
        }

        if (spec.Rows == 0)
            return new JobResult { Attempt = job.Attempt, Dataset = earlier?.Id };
        if (chunks.TrueForAll(chunk => chunk.Rows == 0) && notes is not null)
            throw new InvalidInputException(
                $"{spec.Model} cannot make a prediction for any row of {manifest.Id}. {string.Join(' ', RowNotes.Sentences(notes))}"
            );

        var added = ShardsOf(chunks);
        if (spec.WriteTo is { } destination)
        {
            // A table keeps its other rows, but a bucket's file is replaced.
            var kept = destination.Table is null ? earlier?.Shards : null;
            await report.DeliverAsync(
                manifest with
                {
                    Schema = plan.Schema,
                    Shards = [.. kept ?? [], .. added],
                },
                destination.Table is null
                    ? null
                    : scorer.FindRejected(RangesOf(spec, manifest).Zip(chunks), destination.Key),
                cancellationToken
            );
        }

        if (spec.Output is null)
            return new JobResult { Attempt = job.Attempt };

        var all = DatasetStatistics.Combine(
            earlier?.Statistics ?? [],
            statistics.ToStatistics(),
            new StatisticsLimits()
        );
        var commit = CommitOf(job, manifest, earlier, plan, added, all, notes);
        return new JobResult
        {
            Attempt = job.Attempt,
            Dataset = await report.CommitAsync(spec.Output, commit, cancellationToken),
        };
    }

    private static IEnumerable<FileRange> RangesOf(
        InferenceJobSpec spec,
        DatasetManifest manifest
    ) =>
        FileRange.Divide(
            ScoringIncrements.RangesOf(manifest, spec.Increment?.After ?? 0),
            spec.ChunkRows
        );

    // A job uses one inference thread of each silo. A compute slot's models, and the order of prediction IDs, exist only here.
    private static ShardJob<InferenceJobSnapshot, ScoringChunk> Divide(
        InferenceJobSnapshot job,
        DatasetManifest manifest,
        ChunkScorer scorer
    ) =>
        new(
            job.Id,
            job with
            {
                Chunks = [],
            },
            [
                .. RangesOf(job.Spec, manifest)
                    .Select(
                        (rows, index) =>
                            new ShardInput<ScoringChunk>(
                                new(rows, job.Chunks.ElementAtOrDefault(index)),
                                $"{job.SubmittedAt:O} {rows}",
                                rows.Rows
                            )
                    ),
            ]
        )
        {
            TaskType = "job",
            Role = scorer.Slot is null && !job.Spec.PredictionIds ? SiloRoles.Serve : null,
            MaxConcurrency = 1,
        };

    private static DatasetCommit CommitOf(
        InferenceJobSnapshot job,
        DatasetManifest source,
        DatasetManifest? earlier,
        ScoringPlan plan,
        List<DatasetShard> added,
        IReadOnlyList<SplitStatistics> statistics,
        JobNotes? notes
    )
    {
        var spec = job.Spec;
        return new DatasetCommit
        {
            CommandId = $"job/{job.Id}",
            AppendTo = earlier?.Id.Version,
            ParentErasedAt = earlier?.ErasedAt,
            Schema = StatisticsSum.MarkNullable(plan.Schema, statistics),
            NewShards = added,
            ImagePacks = plan.Kept.Any(column => column.Kind is ColumnKind.ImageFile)
                ? [.. (earlier?.ImagePacks ?? []).Union(source.ImagePacks ?? [])]
                : null,
            Splits = new SplitPolicy { Kind = SplitKind.Given },
            Statistics = statistics,
            Source =
                $"{spec.Model} over {spec.Dataset}{(spec.Split is null ? "" : $", split {spec.Split}")}",
            Reading = [.. RowNotes.Sentences(notes)],
            Origin = new DatasetOrigin { Hash = LineageNodeIds.HashOfScoring(spec) },
            Lineage = new DatasetLineage
            {
                Model = spec.Model,
                Input = spec.Dataset!.Value,
                Split = spec.Split,
                Job = job.Id,
                UnscoredRows = (earlier?.Lineage!.UnscoredRows ?? 0) + (notes?.UnansweredRows ?? 0),
            },
        };
    }

    private static List<DatasetShard> ShardsOf(List<JobChunk> chunks) =>
        [
            .. chunks
                .Where(chunk => chunk.Artifact is not null)
                .Select(chunk => new DatasetShard
                {
                    Artifact = chunk.Artifact!.Value,
                    Rows = chunk.Rows,
                    Bytes = chunk.Bytes,
                    SinceVersion = 0,
                }),
        ];
}
