using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Comparisons.Files;

/// <summary>Scores a model file that need not be a version on a dataset. Implemented by the silo, which has engine and data.</summary>
public interface IModelFileEvaluator
{
    /// <summary>Evaluates a model file on a split, on a dedicated thread.</summary>
    /// <param name="model">The path of the ONNX file.</param>
    /// <param name="dataset">A dataset version with the model's input and target columns.</param>
    /// <param name="split"><c>train</c>, <c>validation</c> or <c>test</c>.</param>
    /// <exception cref="Contracts.InvalidInputException">The rows can't be scored: a column or class is missing, or the split is empty.</exception>
    Task<Evaluation> ScoreAsync(
        string model,
        ModelSignature signature,
        IReadOnlyList<HeadPlan> heads,
        DatasetManifest dataset,
        string split,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the objective of a model file that was trained on one, and its statistics for each row of a split.</summary>
    /// <param name="model">The path of the ONNX file.</param>
    /// <param name="dataset">A dataset version with the columns that the model was trained on.</param>
    /// <param name="split">The split's name; null for all rows.</param>
    /// <param name="cancellationToken">Stops the work.</param>
    /// <exception cref="Contracts.InvalidInputException">A column is missing, or the split is empty.</exception>
    Task<(Objective Objective, float[] Statistics)> ScoreObjectiveAsync(
        string model,
        DatasetManifest dataset,
        string? split,
        CancellationToken cancellationToken
    );
}
