using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Hosting.Comparisons;

/// <summary>Evaluates a model file in the serving engine, with the same rows and metrics as the trainer.</summary>
internal sealed class OnnxFileEvaluator(
    IInferenceEngine engine,
    IDatasetShards shards,
    ILocalArtifacts artifacts
) : IModelFileEvaluator
{
    /// <summary>Rows per batch: enough to keep the model busy, yet only a few megabytes of images.</summary>
    private const int BatchRows = 256;

    /// <inheritdoc/>
    public async Task<Evaluation> ScoreAsync(
        string model,
        ModelSignature signature,
        IReadOnlyList<HeadPlan> heads,
        DatasetManifest dataset,
        string split,
        CancellationToken cancellationToken
    )
    {
        if (!DatasetSplits.TryParse(split, out var wanted))
            throw new InvalidInputException(
                $"'{split}' is not a valid split. Use a split name such as 'test'."
            );
        if (heads is [{ Objective: not null }])
        {
            var metrics = new ModelMetrics(heads);
            metrics
                .Objective()
                .Add(
                    (await ScoreObjectiveAsync(model, dataset, split, cancellationToken)).Statistics
                );
            return metrics.ToEvaluation(DatasetSplits.Names[wanted]);
        }

        var inputs = DatasetInputs.Of(signature, dataset.Schema);
        var targets = heads.Select(head => ScoredHead.Of(head, dataset.Schema)).ToList();
        using var images = inputs.ReadsImageFiles
            ? await DatasetImages.OpenAsync(artifacts, dataset, cancellationToken)
            : null;
        var files = new List<IArtifactLease>();
        try
        {
            foreach (var shard in dataset.Shards)
                files.Add(await artifacts.AcquireAsync(shard.Artifact, cancellationToken));
            return await DedicatedThread.RunAsync(Score, cancellationToken);
        }
        finally
        {
            foreach (var file in files)
                file.Dispose();
        }

        IEnumerable<int[]> Parts(DatasetBatch batch) =>
            inputs.Split(
                batch.Columns,
                [.. RowsToScore(batch, wanted, inputs.Columns.Count)],
                signature.RowByRow ? 1 : BatchRows,
                images
            );

        Evaluation Score()
        {
            using var session = engine.Load(model, signature);
            var metrics = new ModelMetrics(heads);
            DatasetColumn[] columns = [.. inputs.Columns, .. targets.Select(static t => t.Column)];
            long scored = 0;
            foreach (var file in files)
            foreach (var batch in shards.ReadRows(file.Path, columns, 0, long.MaxValue))
            foreach (var rows in Parts(batch))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var outputs = session.Run(inputs.ToTensors(batch.Columns, rows, images), []);
                for (var i = 0; i < targets.Count; i++)
                    targets[i]
                        .Add(metrics, i, outputs, batch.Columns[inputs.Columns.Count + i], rows);
                scored += rows.Length;
            }
            return scored > 0
                ? metrics.ToEvaluation(DatasetSplits.Names[wanted]) with
                {
                    Baseline = metrics.ComputeConstant(),
                }
                : throw new InvalidInputException(
                    $"{dataset.Id} has no rows in the split '{split}' to score the model on. Rows without a target value are skipped."
                );
        }
    }

    /// <inheritdoc/>
    public Task<(Objective Objective, float[] Statistics)> ScoreObjectiveAsync(
        string model,
        DatasetManifest dataset,
        string? split,
        CancellationToken cancellationToken
    ) =>
        new ObjectiveEvaluator(engine, shards, artifacts).ScoreAsync(
            model,
            dataset,
            split,
            cancellationToken
        );

    /// <summary>Returns the split's rows that have all target values. Training skips the other rows too.</summary>
    /// <param name="batch">The input columns, followed by the target columns.</param>
    /// <param name="split">The split's number.</param>
    /// <param name="inputs">The number of input columns.</param>
    internal static IEnumerable<int> RowsToScore(DatasetBatch batch, byte split, int inputs)
    {
        var targets = batch.Columns.Skip(inputs).ToArray();
        return Enumerable
            .Range(0, batch.Rows)
            .Where(row =>
                batch.Splits[row] == split
                && !Array.Exists(targets, target => ScoredHead.Missing(target, row))
            );
    }
}
