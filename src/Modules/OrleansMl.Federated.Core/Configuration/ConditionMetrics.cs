using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Tables;
using Output = (
    string Name,
    OrleansMl.Core.Training.Configuration.Features.FeatureType Type,
    int Classes
);

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Rejects the stop and promotion conditions that could never hold, because the job's evaluations lack their metric.</summary>
public static class ConditionMetrics
{
    /// <summary>The metrics that a number has only with some losses.</summary>
    private static readonly string[] OfLosses =
    [
        MetricNames.Pinball,
        MetricNames.Covered,
        MetricNames.PoissonDeviance,
        MetricNames.TweedieDeviance,
    ];

    /// <summary>The numbers of classes for which devices measure different metrics; 0 stands for a numeric target.</summary>
    private static readonly int[] ClassCounts = [0, 2, 3];

    /// <summary>Lists a job's conditions with their keys.</summary>
    public static IEnumerable<(string Key, string Text)> RulesOf(FederatedSpec spec) =>
        [
            .. spec.Stop.When.Select((text, i) => ($"stop.when[{i}]", text)),
            .. (spec.Promotion?.When ?? []).Select((text, i) => ($"promotion.when[{i}]", text)),
        ];

    /// <summary>Checks a job at submission. What is not known about its model yet counts in its favor.</summary>
    /// <param name="start">The plan of its start version, if that has one.</param>
    /// <exception cref="InvalidInputException">A metric is unknown.</exception>
    public static void Check(FederatedSpec spec, ModelPlan? start)
    {
        var outputs = FindOutputs(spec, start);
        if (spec.Evaluation is { OnDevices: true })
            CheckOnDevices(
                spec,
                outputs switch
                {
                    [{ Type: FeatureType.Number }] => [0],
                    [{ Type: FeatureType.Binary }] => [2],
                    [{ Classes: > 1 and var classes }] => [classes],
                    [_] => ClassCounts[1..],
                    _ => ClassCounts,
                }
            );
        else if (outputs.Count > 0 && outputs.TrueForAll(output => HasFixedMetrics(output.Type)))
            Check(spec, CentralMetrics(outputs), split: null);
    }

    /// <summary>Checks a job whose model is prepared for an evaluation on devices.</summary>
    /// <exception cref="InvalidInputException">A metric is unknown.</exception>
    public static void Check(FederatedSpec spec, DeviceScoring scoring) =>
        CheckOnDevices(spec, [scoring.Classes.Count]);

    private static void CheckOnDevices(FederatedSpec spec, int[] classCounts)
    {
        var hasGains =
            spec.Evaluation!.CompareWith is not null || ComparedAlias.Of(spec) is not null;
        var known = classCounts.SelectMany(count =>
            MeasuredEvaluation.NamesOf(
                new() { Output = "", Classes = [.. Enumerable.Repeat("", count)] },
                hasGains,
                TableFeatures.Grows(spec.Model)
            )
        );
        Check(spec, [.. known.Distinct()], split: "test");
    }

    /// <param name="split">The only split that the job evaluates, or null to accept any.</param>
    private static void Check(FederatedSpec spec, List<string> known, string? split)
    {
        List<string> names = [.. known.SelectMany(PromotionRule.NamesOf)];
        foreach (var (key, text) in RulesOf(spec))
        foreach (var metric in PromotionRule.Parse(text).Metrics)
        {
            if (!metric.OfChampion && split is not null && (metric.Split ?? split) != split)
                throw Invalid($"devices have no split '{metric.Split}'; remove that prefix.");
            if (names.Contains(metric.Metric))
                continue;

            // A champion that was trained in the cluster has stored metrics that devices do not measure.
            if (metric.OfChampion && IsCentral(metric.Metric))
                continue;

            var nearest = NearestName.Find(metric.Metric, names);
            throw Invalid(
                $"the job's evaluations have no metric '{metric.Metric}'{(nearest is null ? "." : $"; did you mean '{nearest}'?")} Expected one of {string.Join(", ", known)}."
            );

            InvalidInputException Invalid(string problem) =>
                new($"federated job '{spec.Name}', {key}: in '{text}', {problem}");
        }
    }

    private static bool IsCentral(string metric) =>
        Enum.GetValues<FeatureType>()
            .Where(HasFixedMetrics)
            .SelectMany(type => CentralMetrics([("", type, 0)]))
            .SelectMany(PromotionRule.NamesOf)
            .Contains(metric);

    private static List<string> CentralMetrics(List<Output> outputs) =>
        [
            MetricNames.Loss,
            .. outputs.SelectMany(output =>
                MetricNames
                    .Of(output.Type)
                    .Concat(output.Type is FeatureType.Number ? OfLosses : [])
                    .Except(output.Classes > 2 ? MetricNames.OfTwoClasses : [])
                    .Select(metric => MetricNames.Prefix(output.Name, outputs.Count) + metric)
            ),
        ];

    /// <summary>The metrics of the other types depend on their tags or their objective.</summary>
    private static bool HasFixedMetrics(FeatureType type) =>
        type
            is FeatureType.Number
                or FeatureType.Binary
                or FeatureType.Category
                or FeatureType.Ordinal;

    /// <summary>Returns the model's outputs, or none if they are unknown. An unknown number of classes is 0.</summary>
    private static List<Output> FindOutputs(FederatedSpec spec, ModelPlan? start)
    {
        var declared = TableFeatures.Of(spec.Model)?.Outputs
            ?? ModelTuning.FromJson(spec.Model.Tuning).Outputs;
        if (declared.Count > 0)
            return [.. declared.Select(each => (each.Name, each.Type, each.Classes.Count))];
        if (spec.Model.Config is { } yaml)
            return [.. StoredConfigs.Get(yaml).Outputs.Select(o => (o.Name, o.Type, 0))];
        if (start?.Heads.All(head => head is { Tag: null, Task: null, Objective: null }) != true)
            return [];

        return
        [
            .. start.Heads.Select(head =>
                (head.Name, head.IsOrdered ? FeatureType.Ordinal : head.Type, head.Classes.Count)
            ),
        ];
    }
}
