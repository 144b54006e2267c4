using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Engines.Torch.Datasets.Embeddings;

/// <summary>Computes the outputs of an attempt's frozen encoders before training, and supplies them as vector columns.</summary>
internal sealed class FrozenEmbeddings(
    IDatasetReader reader,
    DatasetJob job,
    MemoryBudget budget,
    ITrainingObserver observer,
    TimeProvider time
) : IDisposable
{
    private readonly Dictionary<string, EmbeddedColumn> _columns = [];
    private readonly WorkerPulse _pulse = new(budget, observer);

    /// <summary>The time that <see cref="Prepare"/> took.</summary>
    public double Seconds { get; private set; }

    /// <summary>Embeds the labeled rows. Returns the plan with their scaling, or null if the silo asked for a handover.</summary>
    public TrainingPlan? Prepare(TrainingPlan plan, EncoderLoader load)
    {
        if (plan.Model.Inputs.All(input => input.FindEncoder() is null))
            return plan;

        var startedAt = time.GetTimestamp();
        var cache = job is { EmbeddingCacheDirectory: { } directory, EmbeddingCacheBytes: > 0 }
            ? new EmbeddingCache(directory, job.EmbeddingCacheBytes, time)
            : null;
        Directory.CreateDirectory(job.ScratchDirectory);
        List<string> notes = [.. plan.Notes];
        foreach (var input in plan.Model.Inputs)
        {
            if (input.FindEncoder() is not { } encoder)
                continue;

            // An encoder that is trained embeds only a sample here.
            var onGpu = input.Tuning is null && job.HasGpu();
            using var embedder = new Embedder(
                plan.FileOf(encoder),
                load,
                cache,
                job,
                observer,
                onGpu
            );
            if (Embed(input, plan.Model, embedder) is not { } rows)
                return null;
            if (input.Tuning is null)
                notes.Add(
                    $"Embeddings of '{input.Name}': {embedder.Computed:N0} computed, {rows - embedder.Computed:N0} reused."
                );
            if (embedder.DeviceNote is { } device)
                notes.Add(device);

            var cells = ReadCells(input, plan.Model).Select(row => row.Cell);
            if (
                job is not TrainingJob { IsTrial: true }
                && TruncatedTexts.Describe(input.Name, plan.FileOf(encoder), cells, _pulse)
                    is { } note
            )
                notes.Add(note);
        }

        cache?.Trim();
        if (cache?.Error is { } error)
            notes.Add(
                $"The embeddings could not be cached, so the next run computes them again: {error}"
            );
        observer.OnProgress(PreparationProgress.None, []);
        Seconds = time.GetElapsedTime(startedAt).TotalSeconds;
        return Standardize(plan) with { Notes = notes };
    }

    /// <summary>Adds the embeddings to a batch whose first columns are a plan's inputs.</summary>
    /// <param name="batch">The rows.</param>
    /// <param name="plan">The model.</param>
    /// <param name="firstRow">The position of the batch in the dataset.</param>
    public DatasetBatch AddTo(DatasetBatch batch, ModelPlan plan, long firstRow) =>
        _columns.Count == 0
            ? batch
            : batch with
            {
                Columns =
                [
                    .. batch.Columns.Select(
                        (column, i) =>
                            i < plan.Inputs.Count
                            && plan.Inputs[i].Tuning is null
                            && _columns.TryGetValue(plan.Inputs[i].Name, out var embedded)
                                ? column with
                                {
                                    Vectors = embedded.Read(firstRow, batch.Rows),
                                }
                                : column
                    ),
                ],
            };

    public void Dispose()
    {
        foreach (var column in _columns.Values)
            column.Dispose();
    }

    /// <summary>Returns evenly spaced training rows. An encoder that runs in every step needs embeddings only to fit their scaling.</summary>
    private IEnumerable<(string? Cell, bool IsTrain)> SampleCells(InputPlan input, ModelPlan model)
    {
        const int SampleRows = 128;
        var stride = Math.Max(1, TrainingCells().Count() / SampleRows);
        return TrainingCells().Where((_, row) => row % stride == 0);

        IEnumerable<(string?, bool)> TrainingCells() =>
            ReadCells(input, model).Where(row => row is (not null, true));
    }

    /// <summary>Returns the number of labeled rows, or null after a request for a handover.</summary>
    private long? Embed(InputPlan input, ModelPlan model, Embedder embedder)
    {
        var path = Path.Combine(job.ScratchDirectory, $"embeddings-{_columns.Count}");
        var column = new EmbeddedColumn(path, embedder.Width);
        _columns[input.Name] = column;
        var done = 0L;
        var labeled = 0L;
        var cells = input.Tuning is null ? ReadCells(input, model) : SampleCells(input, model);
        foreach (var rows in cells.Chunk(embedder.ChunkSize))
        {
            _pulse.Beat();
            if (observer.HandOverRequested)
                return null;

            observer.OnProgress(
                PreparationProgress.Of($"embedding '{input.Name}'", done, job.Dataset.Rows),
                []
            );
            var embeddings = embedder.Embed(rows.Select(row => row.Cell).OfType<string>());
            foreach (var (cell, isTrain) in rows)
                column.Add(cell is null ? null : embeddings[cell], isTrain);
            done += rows.Length;
            labeled += rows.Count(row => row.Cell is not null);
        }
        return labeled;
    }

    /// <summary>Reads an input's cells, followed by those of an update's open rows. The cell of a row without a label is null.</summary>
    private IEnumerable<(string? Cell, bool IsTrain)> ReadCells(InputPlan input, ModelPlan model) =>
        ReadCells(input, model, job.Dataset, job.ShardPaths)
            .Concat(
                job is TrainingJob { OpenRows: var (open, paths) }
                    ? ReadCells(input, model, open, paths).Select(row => (row.Cell, false))
                    : []
            );

    private IEnumerable<(string? Cell, bool IsTrain)> ReadCells(
        InputPlan input,
        ModelPlan model,
        DatasetManifest dataset,
        IReadOnlyList<string> shards
    ) =>
        from shard in shards
        from batch in reader.ReadShard(
            shard,
            dataset.Schema,
            [input.Column, .. TableFiller.TargetColumns(model)]
        )
        from row in Enumerable.Range(0, batch.Rows)
        let isUnlabelled = batch
            .Columns.Skip(1)
            .Any(target => TableColumnWriter.IsMissing(target, row))
        select (isUnlabelled ? null : batch.Columns[0].Texts![row] ?? "", batch.Splits[row] == 0);

    /// <summary>
    /// One penalty applies to a text's embedding and to its n-grams. An embedding varies in far fewer directions, so at the same length
    /// it would dominate, even if the encoder does not know the language.
    /// </summary>
    private static double? NormOf(InputPlan input, ModelPlan model) =>
        model.Inputs.Any(other =>
            other.Column == input.Column && other.Transform is TextTransform { HasVocabulary: true }
        )
            ? TextTransform.Norm / 3
            : null;

    private TrainingPlan Standardize(TrainingPlan plan)
    {
        // Trees need no scaling, and a warm start keeps the one that its weights were trained with.
        var inputs = plan.Model.Inputs.Select(input =>
            !plan.Model.Family.Traits.IsScaleInvariant
            && plan.Continuation?.Weights.Inputs.Contains(input.Name) is not true
            && _columns.TryGetValue(input.Name, out var column)
                ? input with
                {
                    Transform = column.Standardize(
                        (VectorTransform)input.Transform,
                        NormOf(input, plan.Model)
                    ),
                }
                : input
        );
        return plan with
        {
            Model = plan.Model with { Inputs = [.. inputs] },
            Members =
            [
                .. plan.Members.Select(member => member with { Plan = Standardize(member.Plan) }),
            ],
        };
    }
}
