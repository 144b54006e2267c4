using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Hosting.Comparisons;

/// <summary>Computes a version's own loss, or that of its task, on a dataset.</summary>
internal sealed class ObjectiveEvaluator(
    IInferenceEngine engine,
    IDatasetShards shards,
    ILocalArtifacts artifacts
)
{
    /// <inheritdoc cref="Core.Comparisons.Files.IModelFileEvaluator.ScoreObjectiveAsync"/>
    public async Task<(Objective Objective, float[] Statistics)> ScoreAsync(
        string model,
        DatasetManifest dataset,
        string? split,
        CancellationToken cancellationToken
    )
    {
        using var images = await DatasetImages.OpenAsync(artifacts, dataset, cancellationToken);
        List<IArtifactLease> files = [];
        var folder = Directory.CreateTempSubdirectory("oml-objective-");
        try
        {
            foreach (var shard in dataset.Shards)
                files.Add(await artifacts.AcquireAsync(shard.Artifact, cancellationToken));

            return await DedicatedThread.RunAsync(Score, cancellationToken);
        }
        finally
        {
            files.ForEach(file => file.Dispose());
            folder.Delete(recursive: true);
        }

        (Objective, float[]) Score()
        {
            var scorer = new ObjectiveScorer(() => File.OpenRead(model), dataset.Schema);
            var batches = files
                .SelectMany(file => shards.ReadRows(file.Path, scorer.Columns, 0, long.MaxValue))
                .Select(batch => (batch.Columns, batch.RowsOf(split)));

            return scorer.Score(Load, batches, images, cancellationToken) is [_, ..] statistics
                ? (scorer.Objective, [.. statistics])
                : throw new InvalidInputException(
                    $"{dataset.Id} has no rows in the split '{split}' to score the model on."
                );
        }

        IInferenceSession Load(ObjectiveScoring scoring) => scoring.Load(engine, folder);
    }
}
