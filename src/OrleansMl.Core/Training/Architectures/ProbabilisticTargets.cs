using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Matches a model's outputs with the probabilistic labels of a dataset.</summary>
public static class ProbabilisticTargets
{
    /// <summary>Returns the probability column of each of an output's classes; null if the output trains on hard labels.</summary>
    public static IReadOnlyList<string>? ColumnsOf(HeadPlan head, DatasetManifest dataset)
    {
        if (
            head is not { Type: FeatureType.Category or FeatureType.Binary, Tag: null }
            || ProbabilisticLabels.Find(dataset, head.Column)
                is not { HasFunctionRows: true } labels
        )
            return null;

        var classes = head switch
        {
            { Type: FeatureType.Category } => head.Classes,
            { Source.Kind: ColumnKind.Integer } => ["0", "1"],
            _ => [CategoryText.Of(head.Source, false), CategoryText.Of(head.Source, true)],
        };
        return classes.All(labels.Probabilities.ContainsKey)
            ? [.. classes.Select(name => labels.Probabilities[name])]
            : null;
    }

    /// <summary>Rejects inputs that reveal a label.</summary>
    internal static void CheckInputs(
        TrainingConfig config,
        DatasetManifest dataset,
        PlanReading reading
    )
    {
        foreach (
            var labels in ProbabilisticLabels.FindAll(
                dataset,
                config.Outputs.Select(output => output.Column)
            )
        )
        {
            foreach (
                var (i, input) in config
                    .Inputs.Index()
                    .Where(input => labels.Columns.Contains(input.Item.Column))
            )
                reading.ReportKey(
                    $"input_features[{i}]",
                    "column",
                    $"'{input.Column}' was generated together with the label '{labels.Label}', so it is not known at prediction time; remove the input."
                );
        }
    }

    /// <summary>Says which labels the training and its metrics use.</summary>
    internal static IEnumerable<string> Notes(ModelPlan model, DatasetManifest dataset)
    {
        foreach (var head in model.Heads.DistinctBy(head => head.Column))
        {
            if (
                ProbabilisticLabels.Find(dataset, head.Column)
                is not { HasFunctionRows: true } labels
            )
                continue;

            var columns = ColumnsOf(head, dataset);
            var training = columns is null
                ? $"'{head.Column}' is trained on hard labels, because the dataset's soft labels cover different classes than the model predicts."
                : $"'{head.Column}' is trained on probabilistic labels.";
            yield return $"{training} Training, validation and cross-validation scores measure agreement with the label model, not true accuracy.";

            var absent = labels
                .Probabilities.Where(p => columns?.Contains(p.Value) == false)
                .Select(p => $"'{p.Key}'")
                .ToList();
            if (absent.Count > 0)
                yield return $"No row is labeled {string.Join(" or ", absent)}, and the model cannot predict a class that has no examples. Add a labeling function or manual labels.";
            if (labels.TestNote is { } note)
                yield return note;
        }
    }
}
