using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Comparisons;

/// <summary>Turns a comparison into the evaluations that promotion rules read.</summary>
public static class ComparedEvaluations
{
    /// <summary>Returns whether rules must not compare the stored scores of two versions, because they describe different rows.</summary>
    public static bool AreNeeded(
        ModelSignature signature,
        ModelLineage lineage,
        IReadOnlyList<Evaluation> evaluations,
        ModelVersionSnapshot champion
    )
    {
        ArgumentNullException.ThrowIfNull(lineage);
        ArgumentNullException.ThrowIfNull(champion);
        if (TaskRegistry.Of(signature).Windows is { } windows)
            return windows.NeedsRescoring(evaluations, champion.Evaluations);

        // An online version's scores describe its events, and newer versions arrive faster than they could be compared.
        return lineage.Dataset is not null
            && TrainedVersion.ConfigOf(lineage)?.Online is null
            && (
                TrainedRows.IncludeTestRows(lineage.Seen)
                || TrainedRows.IncludeTestRows(champion.Lineage.Seen)
            );
    }

    /// <summary>Returns some metrics of a comparison without slices, under the names that training and promotion rules use.</summary>
    public static IReadOnlyDictionary<string, double> Metrics(
        ModelComparison scores,
        Func<SliceScore, IReadOnlyDictionary<string, double>> select
    )
    {
        ArgumentNullException.ThrowIfNull(scores);
        return scores
            .Slices.SelectMany(slice =>
                ComparedMetrics
                    .FromWire(select(slice))
                    .Select(metric =>
                        (
                            MetricNames.Prefix(slice.Output ?? "", scores.Slices.Count)
                                + metric.Key,
                            metric.Value
                        )
                    )
            )
            .ToDictionary();
    }

    /// <summary>Returns both versions' scores in a comparison without slices. They have no evaluations if no rows were compared.</summary>
    public static PairedEvaluations Pair(
        ModelComparison scores,
        ModelVersionSnapshot candidate,
        ModelVersionSnapshot champion
    )
    {
        ArgumentNullException.ThrowIfNull(scores);
        ArgumentNullException.ThrowIfNull(candidate);
        ArgumentNullException.ThrowIfNull(champion);
        string[] notes = [.. (scores.Warnings ?? []).Prepend(scores.RowNote).OfType<string>()];
        var rows = scores.Slices.Max(slice => slice.Rows);
        return rows == 0
            ? new([], [], notes)
            : new(
                Of(candidate, slice => slice.Metrics),
                Of(champion, slice => slice.Against),
                notes
            );

        List<Evaluation> Of(
            ModelVersionSnapshot version,
            Func<SliceScore, IReadOnlyDictionary<string, double>> select
        )
        {
            var metrics = Metrics(scores, select).ToDictionary();
            var losses = scores.Slices.Select(slice => FindLoss(select(slice))).ToList();
            if (losses.TrueForAll(loss => loss is not null))
                metrics[MetricNames.Loss] = losses.Sum(loss => loss!.Value);

            var test = new Evaluation
            {
                Split = "test",
                Examples = rows,
                Metrics = metrics,
            };

            // The stored evaluation of the same fit on the same rows also has confidence intervals.
            if (
                scores.JudgedFits?.Contains(version.Id) == true
                && version.Evaluations.FirstOrDefault(each => each.Split == test.Split)
                    is { } stored
                && stored.Examples == rows
            )
                test = stored with
                {
                    Metrics = metrics.UnionBy(stored.Metrics, metric => metric.Key).ToDictionary(),
                };
            return
            [
                test,
                test with
                {
                    Split = "cross_validation",
                },
                .. version.Evaluations.Where(each => each.Split == "train"),
            ];
        }
    }

    // Each version's training loss has its own scale and weights, so the plain loss replaces it.
    private static double? FindLoss(IReadOnlyDictionary<string, double> compared)
    {
        var metrics = ComparedMetrics.FromWire(compared);
        if (
            metrics.TryGetValue(MetricNames.LogLoss, out var loss)
            || metrics.TryGetValue(MetricNames.Pinball, out loss)
        )
            return loss;
        return metrics.TryGetValue(MetricNames.RootMeanSquaredError, out var error)
            ? error * error
            : null;
    }
}
