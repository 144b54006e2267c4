using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Services.Comparisons;

/// <summary>Compares versions that were trained on their own loss or on a named task, whose predictions are not one label per row.</summary>
/// <param name="replacement">A file that is not registered yet, which is scored in place of the version that it was derived from.</param>
internal sealed class ObjectiveComparer(
    ILocalArtifacts artifacts,
    IRoundEvaluator? evaluator,
    string? replacement
)
{
    /// <summary>Checks that the versions have the same objective, and that the document needs nothing else.</summary>
    /// <exception cref="InvalidInputException">They cannot be compared.</exception>
    public static void Check(IReadOnlyList<ModelVersionSnapshot> models, EvaluateDocument document)
    {
        var objective = models[0].Signature.Objective;
        if (models.FirstOrDefault(model => model.Signature.Objective != objective) is { } other)
            throw new InvalidInputException(
                $"{models[0].Id} is scored by its loss ('type: {objective}'), but {other.Id} was not trained that way. To promote without a comparison, set 'if: any'."
            );
        if (document.Slices.Count > 0)
            throw new InvalidInputException(
                $"slices: {models[0].Id} is scored by its loss, which is not reported by slice; remove this setting."
            );
    }

    /// <summary>Scores one or two versions on the document's split.</summary>
    public async Task<ModelComparison> CompareAsync(
        IReadOnlyList<ModelVersionSnapshot> models,
        DatasetManifest dataset,
        EvaluateDocument document,
        CancellationToken cancellationToken
    )
    {
        List<(Objective Objective, float[] Statistics)> scores = [];
        foreach (var model in models.DistinctBy(model => model.Id))
        {
            using var file = await artifacts.AcquireAsync(model.Onnx, cancellationToken);
            var scorer =
                evaluator
                ?? throw new InvalidInputException(
                    "This cluster cannot compute a model's own loss."
                );
            scores.Add(
                await scorer.ScoreObjectiveAsync(
                    replacement ?? file.Path,
                    dataset,
                    document.Split == "all" ? null : document.Split,
                    cancellationToken
                )
            );
        }

        var warnings = models
            .Select(model => UnseenRows.Warn(model, dataset))
            .OfType<string>()
            .ToList();
        return new ModelComparison
        {
            Model = models[0].Id,
            Against = models.ElementAtOrDefault(1)?.Id,
            Dataset = dataset.Id,
            Warnings = warnings.Count > 0 ? warnings : null,
            Slices = [ObjectiveComparison.Of(scores[0], scores.Count > 1 ? scores[1] : null)],
        };
    }
}
