using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Services.Comparisons;

/// <summary>Compares versions by the statistics that their objective computes inside the graph, as training does.</summary>
/// <param name="replacement">A file that is not registered yet, which is scored in place of the version that it was derived from.</param>
internal sealed class ObjectiveComparer(
    ModelComparer comparer,
    ILocalArtifacts artifacts,
    IModelFileEvaluator? evaluator,
    string? replacement
)
{
    /// <summary>Returns whether all versions have the same objective. Otherwise, their served predictions are compared.</summary>
    /// <exception cref="InvalidInputException">Neither way can compare them.</exception>
    public static bool Applies(IReadOnlyList<ModelVersionSnapshot> models)
    {
        if (
            models.FirstOrDefault(model => TaskRegistry.Of(model.Signature) is GraphTask)
            is not { } first
        )
            return false;

        var task = TaskRegistry.Of(first.Signature);
        if (models.FirstOrDefault(model => model.Signature.Objective != task.Key) is not { } other)
            return true;
        if (
            CanScorePredictions(first)
            && models.All(model => TaskRegistry.Of(model.Signature) == task)
        )
            return false;

        throw new InvalidInputException(
            $"{first.Id} is scored as 'type: {task.Key}', but {other.Id} was not trained that way. To promote without a comparison, set 'if: any'."
        );
    }

    /// <summary>Scores one or two versions on the document's split. Returns null if only their served predictions are comparable.</summary>
    public async Task<ModelComparison?> CompareAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        List<(UnitScores Scores, bool IsBatchLevel)> sides = [];
        foreach (var model in models.DistinctBy(model => model.Id))
        {
            try
            {
                sides.Add(await ScoreAsync(model, dataset, document, cancellationToken));
            }
            catch (InvalidInputException) when (sides.Count > 0 && CanScorePredictions(model))
            {
                // The rows suit the candidate, so the other version cannot encode them, as with an entity type that was added later.
                return null;
            }
        }

        var own = sides[0].Scores;
        var other = sides.ElementAtOrDefault(1).Scores;
        var warnings = models
            .Select(model => UnseenRows.Warn(model, dataset))
            .OfType<string>()
            .ToList();
        if (other is not null && WeightOf(own) != WeightOf(other))
        {
            if (CanScorePredictions(models[0]))
                return null;

            warnings.Add(
                $"{models[0].Id} was scored on {WeightOf(own):N0} tokens or pixels, but {models[1].Id} on {WeightOf(other):N0}, because their preprocessing differs. Their losses are not comparable."
            );
        }

        // The rows of a batch share a batch-level loss, so only batches are independent.
        var isByBatch =
            own.Evaluator.Primary == CommonMetrics.Loss && sides.Exists(side => side.IsBatchLevel);
        var tally = new OutputComparisonAccumulator([.. document.Slices.Keys]);
        var rows = await comparer.ReadSlicesAsync(models[0], dataset, document, cancellationToken);
        foreach (var (i, row) in rows.Index())
        {
            var key = isByBatch
                ? new RowKey($"{i / ObjectiveScorer.BatchLevelRows}", null)
                : row.Key;
            tally.Add(
                new(own.Evaluator, own.Rows[i]) { Key = key },
                other is null ? null : new ScoredPrediction(other.Evaluator, other.Rows[i]),
                slice => row.Slices[slice]
            );
        }

        if (isByBatch && document.Slices.Count > 0)
            warnings.Add(
                $"The graph computes one loss for each batch of {ObjectiveScorer.BatchLevelRows} rows, so a slice's loss includes the other rows of its batches. For exact slices, return one loss per row."
            );

        List<SliceScore> scores = [.. tally.ToScores()];
        ModelComparer.RequireRows(scores, dataset, document);
        return new ModelComparison
        {
            Model = models[0].Id,
            Against = models.ElementAtOrDefault(1)?.Id,
            Dataset = dataset.Id,
            Warnings = warnings.Count > 0 ? warnings : null,
            Slices = scores,
        };
    }

    private static bool CanScorePredictions(ModelVersionSnapshot model) =>
        TaskEvaluator.Of(model.Signature).ExpectedTruth is not null;

    private static double WeightOf(UnitScores scores) => scores.Sums[MetricNames.Loss].Denominator;

    private async Task<(UnitScores, bool)> ScoreAsync(
        ModelVersionSnapshot model,
        DatasetManifest dataset,
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        var scorer = evaluator
            ?? throw new InvalidInputException("This cluster cannot compute a model's own loss.");
        using var file = await artifacts.AcquireAsync(model.Onnx, cancellationToken);
        var (objective, statistics) = await scorer.ScoreObjectiveAsync(
            replacement ?? file.Path,
            dataset,
            document.Split == "all" ? null : document.Split,
            cancellationToken
        );
        var rows = new ObjectiveRows(objective);
        rows.Add(statistics);
        return (
            await DedicatedThread.RunAsync(rows.ToScores, cancellationToken),
            objective.IsBatchLevel
        );
    }
}
