using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Validation;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Scoring;

/// <summary>
/// Scores a dataset version in chunks, in row order. Each scorable row yields one output row, and every other row a note. Chunks are stored and
/// recorded sequentially; a retry resumes after the last recorded chunk, and the same chunk always produces the same file.
/// </summary>
public sealed class DatasetScoring(
    ScoringCalls calls,
    IDatasetShards shards,
    ILocalArtifacts artifacts
)
{
    // The most rows that an outcome can address.
    private const int MaxRowsPerId = 10_000;

    private ISlotModels? Slot { get; init; }

    /// <inheritdoc cref="ScoringCalls.OnSlot"/>
    public DatasetScoring OnSlot(ISlotModels? slot) =>
        new(calls.OnSlot(slot), shards, artifacts) { Slot = slot };

    /// <summary>Runs the remainder of the job.</summary>
    /// <param name="job">The job's state at the start of the attempt.</param>
    /// <param name="inputs">The path from its rows to the model's inputs.</param>
    /// <param name="training">The columns of the model's training data, whose units are compared with the dataset's; empty if they are unknown.</param>
    /// <param name="batchRows">Rows per model call.</param>
    /// <param name="report">Receives the results.</param>
    /// <param name="cancellationToken">Stops scoring after the current call.</param>
    /// <exception cref="InvalidInputException">No row can be scored.</exception>
    public async Task<JobResult> RunAsync(
        InferenceJobSnapshot job,
        DatasetManifest manifest,
        RowInputs inputs,
        IReadOnlyList<DatasetColumn> training,
        int batchRows,
        IScoringReport report,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(job);
        ArgumentNullException.ThrowIfNull(manifest);
        ArgumentNullException.ThrowIfNull(report);
        var spec = job.Spec;
        var plan = ScoringPlan.Of(inputs, spec.Keep, spec.Prefix, spec.PredictionIds);
        if (spec.PredictionIds)
            batchRows = Math.Min(batchRows, MaxRowsPerId);
        List<JobChunk> chunks = [.. job.Chunks];
        var notes = job.Notes;
        var warnings = RecordedUnits.CompareWithTraining(
            manifest,
            training,
            inputs.Columns.Select(column => column.Name)
        );
        using var images = await DatasetImages.OpenAsync(artifacts, manifest, cancellationToken);
        var places = ScoringPlan.Chunks(manifest, spec.ChunkRows).Skip(chunks.Count);
        foreach (var (shard, skip, take) in places)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var chunk = await ScoreAsync(
                plan,
                job,
                manifest.Shards[shard].Artifact,
                images,
                (manifest.Shards.Take(shard).Sum(s => s.Rows), skip, take),
                batchRows,
                hasScored: chunks.Exists(done => done.Rows > 0),
                cancellationToken
            ) with
            {
                Index = chunks.Count,
            };
            if (chunks.Count == 0 && warnings.Count > 0)
                chunk = chunk with
                {
                    Notes = (chunk.Notes ?? new JobNotes()) with { UnitWarnings = warnings },
                };
            await report.ChunkAsync(chunk, cancellationToken);
            chunks.Add(chunk);
            notes = RowNotes.Join(notes, chunk.Notes);
        }
        if (chunks.Sum(chunk => chunk.Rows) == 0 && notes is not null)
            throw new InvalidInputException(
                $"{spec.Model} cannot make a prediction for any row of {manifest.Id}. {string.Join(' ', RowNotes.Sentences(notes))}"
            );
        if (spec.WriteTo is not null)
            await report.DeliverAsync(
                manifest with
                {
                    Schema = plan.Schema,
                    Shards = ShardsOf(chunks),
                },
                cancellationToken
            );

        return new JobResult
        {
            Attempt = job.Attempt,
            Dataset = spec.Output is { } output
                ? await report.CommitAsync(
                    output,
                    await CommitOfAsync(job, manifest, plan, chunks, notes, cancellationToken),
                    cancellationToken
                )
                : null,
        };
    }

    private async Task<JobChunk> ScoreAsync(
        ScoringPlan plan,
        InferenceJobSnapshot job,
        ArtifactId shard,
        IImageFiles images,
        (long Before, long Skip, long Take) place,
        int batchRows,
        bool hasScored,
        CancellationToken cancellationToken
    )
    {
        var spec = job.Spec;
        var ids = TableIds.Of(job);
        var before = place.Before + place.Skip;
        List<DatasetBatch> scored = [];
        var notes = plan.Inputs.Note is { } match ? new JobNotes { ColumnMatch = match } : null;
        using (var file = await artifacts.AcquireAsync(shard, cancellationToken))
        {
            using var read = shards
                .ReadRows(file.Path, plan.Read, place.Skip, place.Take, withLines: true)
                .GetEnumerator();
            while (await ScoringCalls.OffPoolAsync(read.MoveNext, cancellationToken))
            {
                var batch = read.Current;
                List<ScoredRows> scoredParts = [];
                var (parts, features) = await ConvertAsync(
                    plan,
                    spec.Split,
                    batch,
                    images,
                    batchRows,
                    cancellationToken
                );
                if (features is not null)
                    notes = RowNotes.Join(notes, new JobNotes { Features = features });
                await foreach (
                    var predicted in calls.OverlapAsync(parts, ScorePartAsync, HasScored)
                )
                {
                    notes = RowNotes.Join(notes, PredictionNotes.Of(predicted, before, batch));
                    hasScored |= predicted.Rows.Length > 0;
                    if (predicted.Rows.Length > 0)
                        scoredParts.Add(
                            new ScoredRows(
                                batch,
                                predicted.Rows,
                                predicted.Outputs,
                                predicted.PredictionId
                            )
                        );
                }
                before += batch.Rows;

                // Only the results are kept, so that the inputs die young.
                if (scoredParts.Count > 0)
                    scored.Add(
                        await ScoringCalls.OffPoolAsync(
                            () => ScoredRows.Join(scoredParts, plan),
                            cancellationToken
                        )
                    );

                // A recorded chunk is never scored again, so its predictions are stored first.
                if (ids is not null)
                    await calls.FlushAsync(spec.Model.Name, cancellationToken);
            }
        }

        if (Slot is { } slot)
            notes = RowNotes.Join(
                notes,
                new JobNotes
                {
                    Compute = [$"Scored on the compute slot {slot.Slot}.", .. slot.Warnings],
                }
            );

        var chunk = new JobChunk
        {
            Index = 0,
            Rows = 0,
            Unanswered = notes?.UnansweredRows ?? 0,
            Notes = notes,
        };
        if (scored.Count == 0)
            return chunk;

        var stored = await shards.StoreAsync(plan.Schema, scored, cancellationToken);
        return chunk with { Artifact = stored.Artifact, Rows = stored.Rows, Bytes = stored.Bytes };

        bool HasScored() => hasScored;

        async Task<PredictedBatch> ScorePartAsync(Task<InputRows> part)
        {
            var rows = await part;
            var partIds = ids?.Skip(before + rows.Rows.FirstOrDefault());
            return await calls.ScoreAsync(
                spec.Model,
                rows,
                HasScored(),
                partIds,
                cancellationToken
            );
        }
    }

    /// <summary>Converts the batch's rows of a split to tensors, one part for each call of the model.</summary>
    private static async Task<(
        IEnumerable<Task<InputRows>> Parts,
        FeatureJoinSummary? Features
    )> ConvertAsync(
        ScoringPlan plan,
        string? split,
        DatasetBatch batch,
        IImageFiles images,
        int batchRows,
        CancellationToken cancellationToken
    )
    {
        var rows = batch.RowsOf(split);
        if (rows.Length == 0)
            return ([], null);

        var joined = (
            await plan.Rows.JoinAsync(batch.Columns, batch.Rows, cancellationToken)
        ).WithImages(images);
        var parts = joined
            .Split(rows, batchRows)
            .Select(part => joined.ReadAsync(part, cancellationToken));

        // The image files of a whole batch would not fit into memory, so each part is read when it is scored.
        return await ScoringCalls.OffPoolAsync(
            () => (plan.Inputs.ReadsImageFiles ? parts : [.. parts], joined.Summarize(rows)),
            cancellationToken
        );
    }

    private async Task<DatasetCommit> CommitOfAsync(
        InferenceJobSnapshot job,
        DatasetManifest source,
        ScoringPlan plan,
        List<JobChunk> chunks,
        JobNotes? notes,
        CancellationToken cancellationToken
    )
    {
        var statistics = new DatasetStatistics(plan.Schema, new StatisticsLimits());
        var files = ShardsOf(chunks);
        foreach (var shard in files)
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            await ScoringCalls.OffPoolAsync(
                () =>
                {
                    foreach (var batch in shards.ReadRows(file.Path, plan.Schema, 0, long.MaxValue))
                        statistics.Add(batch);
                    return true;
                },
                cancellationToken
            );
        }
        var spec = job.Spec;
        return new DatasetCommit
        {
            CommandId = $"job/{job.Id}",
            Schema =
            [
                .. plan.Schema.Select(
                    (column, i) => column with { Nullable = statistics.HasMissing(i) }
                ),
            ],
            NewShards = files,
            ImagePacks = plan.Kept.Any(column => column.Kind is ColumnKind.ImageFile)
                ? source.ImagePacks
                : null,
            Splits = new SplitPolicy { Kind = SplitKind.Given },
            Statistics = statistics.ToStatistics(),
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
