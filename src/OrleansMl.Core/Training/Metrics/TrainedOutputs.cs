using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Finds what training stored about the outputs of a version.</summary>
public static class TrainedOutputs
{
    private const string Probabilities = "_probabilities";

    /// <summary>Returns the classes of a trained model's tensor of class probabilities, in its order; empty if they are unknown, and for any other tensor.</summary>
    public static IReadOnlyList<string> ClassesOf(ModelVersionSnapshot version, string tensor)
    {
        ArgumentNullException.ThrowIfNull(version);
        ArgumentNullException.ThrowIfNull(tensor);
        if (!tensor.EndsWith(Probabilities, StringComparison.Ordinal))
            return [];
        if (Find(version, tensor[..^Probabilities.Length]) is { Classes.Count: > 0 } summary)
            return summary.Classes;

        // The signature lists the classes of the first category output only.
        var first = version.Signature.Outputs.FirstOrDefault(output =>
            output.Name.EndsWith(Probabilities, StringComparison.Ordinal)
        );
        return first?.Name == tensor ? version.Signature.ClassLabels : [];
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

        // Release 0.2.0 stored only a confusion matrix, of the first output that has classes.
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
