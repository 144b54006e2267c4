using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Warns when a warm start ends worse than its start version or than the baseline.</summary>
internal static class WarmStartWarnings
{
    /// <summary>The relative increase of an error that counts as worse.</summary>
    private const double RelativeTolerance = 0.02;

    /// <summary>The change of log loss or accuracy that counts as worse. Near a log loss of zero, relative changes mean little.</summary>
    private const double AbsoluteTolerance = 0.01;

    /// <summary>Compares the model with the baseline.</summary>
    public static IEnumerable<string> AgainstBaseline(
        ModelPlan plan,
        Continuation continuation,
        Evaluation after
    ) =>
        Regressions(plan, after.Metrics, after.Baseline)
            .Select(worse =>
                $"Warning: the model predicts '{worse.Output}' worse than a constant baseline on the {after.Split} rows ({worse.Figures}). {Advice(plan, continuation)}"
            );

    /// <summary>Compares the model with the start version: on all rows, or if it is no worse there, on the rows that the start version knew.</summary>
    public static IEnumerable<string> AgainstStart(
        ModelPlan plan,
        Continuation continuation,
        Evaluation after,
        Evaluation before
    )
    {
        var rows = $"{after.Split} rows";
        var regressions = Regressions(plan, after.Metrics, before.Metrics).ToList();
        var earlier = after
            .Parts.Where(part => part.Until <= after.Since)
            .MaxBy(part => part.Examples);
        if (regressions.Count == 0 && earlier is not null)
        {
            rows = $"earlier {rows}";
            // New classes take some probability from the old ones, so log loss rises here even if nothing is forgotten.
            regressions =
            [
                .. Regressions(plan, earlier.Metrics, earlier.Before, skip: MetricNames.LogLoss),
            ];
        }

        return regressions.Select(worse =>
            $"Warning: the model predicts '{worse.Output}' worse than its starting point, {continuation.Start.Version}, on the {rows} ({worse.Figures}). {Advice(plan, continuation)}"
        );
    }

    /// <summary>Names the new classes that the model never predicts correctly.</summary>
    public static IEnumerable<string> OfNewClasses(
        ModelPlan plan,
        Continuation continuation,
        Evaluation after
    )
    {
        // The confusion matrix belongs to the first classifier.
        var head = plan.Heads.FirstOrDefault(head => ReferenceEquals(head.Classes, after.Labels));
        if (head is null || continuation.Start.Head(head.Name) is not { } earlier)
            return [];

        var missed = Forgetting
            .RecallOf(after)
            .Where(recall => recall.Value == 0 && !earlier.Classes.Contains(recall.Key))
            .Select(recall => $"'{recall.Key}'")
            .ToList();
        return missed.Count == 0
            ? []
            :
            [
                $"Warning: the model has not learned these new classes of '{head.Name}' (recall 0 on the {after.Split} rows): {string.Join(", ", missed.Take(10))}. {Advice(plan, continuation)}",
            ];
    }

    /// <summary>Finds the first metric of each output that is worse than its reference.</summary>
    private static IEnumerable<(string Output, string Figures)> Regressions(
        ModelPlan plan,
        IReadOnlyDictionary<string, double> scores,
        IReadOnlyDictionary<string, double> reference,
        string? skip = null
    )
    {
        foreach (var head in plan.Heads)
        {
            var prefix = MetricNames.Prefix(head.Name, plan.Heads.Count);
            foreach (var metric in MetricsOf(head).Where(metric => metric != skip))
            {
                if (
                    scores.TryGetValue(prefix + metric, out var score)
                    && reference.TryGetValue(prefix + metric, out var other)
                    && IsWorse(metric, score, other)
                )
                {
                    yield return (
                        head.Name,
                        $"{prefix}{metric} {score:0.####} versus {other:0.####}"
                    );
                    break;
                }
            }
        }
    }

    private static string[] MetricsOf(HeadPlan head)
    {
        if (head.Objective is not null)
            return [MetricNames.Loss];
        if (head.Share is not null)
            return [MetricNames.Pinball];
        // Class weights give up accuracy and calibration on purpose.
        return head.ClassWeights.Count > 0
            ? [MetricNames.MacroRecall, MetricNames.RocAuc]
            : [MetricNames.RootMeanSquaredError, MetricNames.Accuracy, MetricNames.LogLoss];
    }

    private static bool IsWorse(string metric, double score, double reference)
    {
        if (MetricNames.HigherIsBetter(metric))
            return score < reference - AbsoluteTolerance;
        var floor = metric == MetricNames.LogLoss ? AbsoluteTolerance : 0;
        return score - reference > Math.Max(floor, RelativeTolerance * Math.Abs(reference));
    }

    private static string Advice(ModelPlan plan, Continuation continuation)
    {
        if (continuation is { Since: not null, Replay: 0 })
            return "Set 'replay' to train on earlier rows too, or remove 'rows: new'.";
        if (plan.Graph?.Objective is not null)
            return "Change the epochs or the learning rate.";

        var settings = plan.Family.Advice.FineTuningSettings;
        return $"Change {settings}, or remove start_from to train from scratch.";
    }
}
