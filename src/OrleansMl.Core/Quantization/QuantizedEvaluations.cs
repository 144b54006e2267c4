using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;

namespace OrleansMl.Core.Quantization;

/// <summary>Builds the evaluations of an INT8 version, which promotion rules read. No score of the original is copied.</summary>
public static class QuantizedEvaluations
{
    /// <summary>Returns whether scores can be stored as test metrics. Rules compare them with the original's, so the rows must be the same.</summary>
    public static bool AreTestScores(
        ModelVersionSnapshot original,
        ModelComparison scores,
        string split
    ) =>
        original.Evaluations.Count == 0
        || (
            split == "test"
            && scores.Slices.Any(slice => slice.Rows > 0)
            && (
                scores.Dataset == original.Lineage.Dataset
                || scores.Dataset == original.Lineage.Data?.Source
            )
        );

    /// <summary>Returns the facts about the training rows, followed by the test scores if there are any.</summary>
    public static IEnumerable<Evaluation> Of(ModelVersionSnapshot original, ModelComparison? test)
    {
        // Comparisons and reports take the classes, the positive class and the baseline from here.
        if (original.Evaluations.FirstOrDefault(each => each.Split == "train") is { } train)
            yield return new Evaluation
            {
                Split = train.Split,
                Examples = train.Examples,
                Metrics = new Dictionary<string, double>(),
                GroupColumn = train.GroupColumn,
                TimeColumn = train.TimeColumn,
                Outputs = train.Outputs.ToDictionary(
                    output => output.Key,
                    output =>
                        output.Value with
                        {
                            PredictedCounts = [],
                            PredictedQuantiles = [],
                            PredictedMean = null,
                        }
                ),
            };

        if (test is not null)
            yield return new Evaluation
            {
                Split = "test",
                Examples = test.Slices.Max(slice => slice.Rows),
                Metrics = ComparedEvaluations.Metrics(test, slice => slice.Metrics),
                Baseline = ComparedEvaluations.Metrics(test, slice => slice.Baseline),
            };
    }
}
