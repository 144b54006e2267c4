using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Scoring;

/// <summary>
/// Scores a job's chunks on one silo, one at a time. Each scorable row yields one output row, and every other row a note. The same chunk
/// always produces the same file.
/// </summary>
/// <param name="inputs">The path from the rows to the model's inputs, which this instance disposes.</param>
/// <param name="batchRows">Rows per model call.</param>
public sealed class ChunkScorer(
    ScoringCalls calls,
    IDatasetShards shards,
    ILocalArtifacts artifacts,
    InferenceJobSnapshot job,
    RowInputs inputs,
    DatasetImages images,
    int batchRows
) : IShardWorker<ScoringChunk, ScoredChunk>
{
    private bool _hasScored = job.RowsDone > (job.Notes?.UnansweredRows ?? 0);

    /// <summary>The job's columns.</summary>
    public ScoringPlan Plan { get; } =
        ScoringPlan.Of(inputs, job.Spec.Keep, job.Spec.Prefix, job.Spec.PredictionIds);

    /// <summary>The compute slot that <c>calls</c> lead to, if any.</summary>
    public ISlotModels? Slot { get; init; }

    /// <inheritdoc/>
    public async Task<ScoredChunk> RunAsync(ScoringChunk shard, CancellationToken cancellationToken)
    {
        if (shard.Recorded is { } recorded)
            return new(recorded, await SummarizeAsync(recorded, cancellationToken));

        var (scored, notes) = await ScoreAsync(shard.Rows, cancellationToken);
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
            return new(chunk, []);

        var stored = await shards.StoreAsync(
            Plan.Schema,
            Plan.Rows.MaxJoinedRows < int.MaxValue ? [.. BatchRows.Coalesce(scored)] : scored,
            cancellationToken
        );
        return new(
            chunk with
            {
                Artifact = stored.Artifact,
                Rows = stored.Rows,
                Bytes = stored.Bytes,
            },
            await SummarizeAsync(scored, cancellationToken)
        );
    }

    /// <summary>Returns the rows that some chunks left out; null if there are none.</summary>
    internal RejectedRows? FindRejected(
        IEnumerable<(FileRange Rows, JobChunk Chunk)> chunks,
        IReadOnlyList<string> key
    )
    {
        var incomplete = chunks.Where(scored => scored.Chunk.Unanswered > 0).ToList();
        var keys = new RejectedKeys(
            shards,
            artifacts,
            [.. key.Select(name => Plan.Kept.First(column => column.Name == name))],
            job.Spec.Split
        );
        return incomplete.Count == 0
            ? null
            : new(
                [.. Plan.Schema.Skip(Plan.Kept.Count).Select(column => column.Name)],
                keys.ReadAsync(incomplete)
            );
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        images.Dispose();
        inputs.Dispose();
    }

    private async Task<(List<DatasetBatch> Scored, JobNotes? Notes)> ScoreAsync(
        FileRange range,
        CancellationToken cancellationToken
    )
    {
        var spec = job.Spec;
        var ids = TableIds.Of(job);
        var before = range.Position;
        List<DatasetBatch> scored = [];
        var notes = Plan.Inputs.Note is { } match ? new JobNotes { ColumnMatch = match } : null;
        using var file = await artifacts.AcquireAsync(range.File, cancellationToken);
        using var read = BatchRows
            .Limit(
                shards.ReadRows(file.Path, Plan.Read, range.Skip, range.Rows, withLines: true),
                Plan.Rows.MaxJoinedRows
            )
            .GetEnumerator();
        while (await DedicatedThread.RunAsync(read.MoveNext, cancellationToken))
        {
            var batch = read.Current;
            List<ScoredRows> scoredParts = [];
            var (parts, features) = await ConvertAsync(
                Plan,
                spec.Split,
                batch,
                images,
                batchRows,
                cancellationToken
            );
            if (features is not null)
                notes = RowNotes.Join(notes, new JobNotes { Features = features });
            await foreach (
                var predicted in calls.OverlapAsync(parts, ScorePartAsync, () => _hasScored)
            )
            {
                notes = RowNotes.Join(notes, PredictionNotes.Of(predicted, before, batch));
                _hasScored |= predicted.Rows.Length > 0;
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
                    await DedicatedThread.RunAsync(
                        () => ScoredRows.Join(scoredParts, Plan),
                        cancellationToken
                    )
                );

            // A recorded chunk is never scored again, so its predictions are stored first.
            if (ids is not null)
                await calls.FlushAsync(spec.Model.Name, cancellationToken);
        }
        return (scored, notes);

        async Task<PredictedBatch> ScorePartAsync(Task<InputRows> part)
        {
            var rows = await part;
            var partIds = ids?.Skip(before + rows.Rows.FirstOrDefault());
            return await calls.ScoreAsync(spec.Model, rows, _hasScored, partIds, cancellationToken);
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
        return await DedicatedThread.RunAsync(
            () => (plan.Inputs.ReadsImageFiles ? parts : [.. parts], joined.Summarize(rows)),
            cancellationToken
        );
    }

    private async Task<IReadOnlyList<SplitStatistics>> SummarizeAsync(
        JobChunk recorded,
        CancellationToken cancellationToken
    )
    {
        if (job.Spec.Output is null || recorded.Artifact is not { } stored)
            return [];

        using var file = await artifacts.AcquireAsync(stored, cancellationToken);
        return await SummarizeAsync(
            shards.ReadRows(file.Path, Plan.Schema, 0, long.MaxValue),
            cancellationToken
        );
    }

    private async Task<IReadOnlyList<SplitStatistics>> SummarizeAsync(
        IEnumerable<DatasetBatch> scores,
        CancellationToken cancellationToken
    )
    {
        if (job.Spec.Output is null)
            return [];

        return await DedicatedThread.RunAsync(
            () =>
            {
                var limits = new StatisticsLimits();
                var statistics = new DatasetStatistics(
                    Plan.Schema,
                    job.Spec.Rows > job.Spec.ChunkRows ? limits.ForPart() : limits
                );
                foreach (var batch in scores)
                    statistics.Add(batch);
                return statistics.ToStatistics();
            },
            cancellationToken
        );
    }
}
