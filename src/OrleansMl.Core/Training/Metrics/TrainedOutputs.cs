using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models.Outputs;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Finds what training stored about the outputs of a version.</summary>
public static class TrainedOutputs
{
    /// <summary>Returns the classes of a trained model's tensor of class probabilities, in its order; empty if they are unknown, and for any other tensor.</summary>
    public static IReadOnlyList<string> ClassesOf(ModelVersionSnapshot version, string tensor)
    {
        ArgumentNullException.ThrowIfNull(version);
        ArgumentNullException.ThrowIfNull(tensor);
        if (
            ModelOutputs.Find(version.Signature, tensor) is not { Kind: OutputKind.Category } output
            || output.Probabilities?.Name != tensor
        )
            return [];

        return Find(version, output.Name) is { Classes.Count: > 0 } summary
            ? summary.Classes
            : output.Classes;
    }

    /// <summary>Returns an output's baseline, its positive class and its predictions for a split; null when the version has none.</summary>
    public static OutputSummary? Find(
        ModelVersionSnapshot version,
        string output,
        string split = "train"
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        if (version.Evaluations.FirstOrDefault(e => e.Split == split) is not { } evaluation)
            return null;
        if (evaluation.Outputs.TryGetValue(output, out var summary))
            return summary;

        // An evaluation without summaries has only a confusion matrix, of the first output that has classes.
        var first = version.Signature.Outputs.FirstOrDefault(tensor =>
            !tensor.Datatype.StartsWith("FP", StringComparison.Ordinal)
        );
        return first?.Name == output && evaluation.Labels.Count > 0
            ? new OutputSummary
            {
                Classes = evaluation.Labels,
                TrainingCounts =
                    split != "train"
                        ? []
                        : [.. evaluation.ConfusionMatrix.Select(row => row.Sum())],
                PredictedCounts =
                [
                    .. evaluation.Labels.Select(
                        (_, c) => evaluation.ConfusionMatrix.Sum(row => row[c])
                    ),
                ],
            }
            : null;
    }
}
