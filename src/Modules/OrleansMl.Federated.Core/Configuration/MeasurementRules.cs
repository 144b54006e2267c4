using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Validates a job's evaluation on devices and its statistics.</summary>
internal static class MeasurementRules
{
    public static IReadOnlyList<string> DeviceKeys { get; } =
    [
        "evaluation.max_examples",
        "evaluation.compare_with",
        "evaluation.held_out",
        "evaluation.target_min",
        "evaluation.target_max",
    ];

    public static IEnumerable<FederatedProblem> Find(
        FederatedSpec spec,
        JobReferences references
    ) =>
        [
            .. Rounds(spec, references),
            .. spec.Evaluation is { OnDevices: true } evaluation
                ? Evaluation(spec, evaluation, references)
                : [],
            .. spec.Statistics is { } statistics ? Statistics(spec, statistics) : [],
        ];

    private static IEnumerable<FederatedProblem> Rounds(
        FederatedSpec spec,
        JobReferences references
    )
    {
        var evaluates = spec.Evaluation is { OnDevices: true };
        if (
            !references.HasModel
            && spec.Statistics is not null
            && (spec.Stop.Rounds > 0 || spec.Evaluation is not null)
        )
            yield return new(
                "model",
                "expected a model, because the job has training rounds or an evaluation, got none."
            );
        if (references.HasModel && spec.Stop.Rounds == 0 && !evaluates)
            yield return new(
                "stop.rounds",
                "expected at least 1, got 0. Only a job with 'evaluation.source: devices' can do without training."
            );
        if (spec is { Stop.Rounds: 0, Promotion: not null })
            yield return new(
                "promotion",
                "a job without training rounds registers no version to promote; remove it."
            );
        if (spec.Strategy.Type == FedBuff.Type && (evaluates || spec.Statistics is not null))
            yield return new(
                "strategy.type",
                "fedbuff mixes the updates of different rounds, so it cannot have evaluation or statistics rounds. Use a separate job for them."
            );
    }

    private static IEnumerable<FederatedProblem> Evaluation(
        FederatedSpec spec,
        FederatedEvaluationSpec evaluation,
        JobReferences references
    )
    {
        if (references.HasDataset)
            yield return new(
                "evaluation.dataset",
                "'source: devices' evaluates on the devices' examples; remove either 'source' or 'dataset'."
            );
        if (spec.Model.Clusters > 1)
            yield return new(
                "evaluation.source",
                "devices can evaluate only a job with one model; remove model.clusters, or use evaluation.devices_every."
            );
        if (spec.Model.Graph is false)
            yield return new(
                "model.graph",
                "devices evaluate a model with its graph: expected true, got false."
            );
        if (references.HasCompared && spec.Model.Personal.Count > 0)
            yield return new(
                "evaluation.compare_with",
                "devices have no personal weights for another version; remove either this key or model.personal."
            );
        if (
            evaluation is not { TargetMin: null, TargetMax: null }
            && !(evaluation.TargetMin < evaluation.TargetMax)
        )
            yield return new(
                "evaluation.target_min",
                "expected both target_min and a higher target_max."
            );
    }

    private static IEnumerable<FederatedProblem> Statistics(
        FederatedSpec spec,
        StatisticsSpec statistics
    )
    {
        if (statistics.Dataset is { } dataset && !ResourceName.IsValid(dataset))
            yield return new(
                "statistics.dataset",
                $"expected a name of lower-case letters, digits, '.', '_' and '-', got '{dataset}'."
            );

        HashSet<string> names = [];
        foreach (var (index, column) in statistics.Columns.Index())
        {
            var key = $"statistics.columns[{index}]";
            var isNumber = column.Min < column.Max && column.Values.Count == 0;
            if (!names.Add(column.Name))
                yield return new(key, $"the column '{column.Name}' is listed twice.");
            else if (
                !isNumber && column is not { Min: null, Max: null, Bins: null, Values.Count: > 0 }
            )
                yield return new(
                    key,
                    $"for '{column.Name}', expected either a number's min and a higher max, or a category's values."
                );
            else if (
                column.Values.DistinctBy(MeasurementPlans.Normalize).Count() < column.Values.Count
            )
                yield return new(key, $"a value of '{column.Name}' is listed twice.");
        }

        if (
            MeasurementPlans.ForDeclaredColumns(spec).Length
            is > MeasurementPlans.MaxStatisticsLength
                and var length
        )
            yield return new(
                "statistics.columns",
                $"expected at most {MeasurementPlans.MaxStatisticsLength:N0} bins and values in all, got {length:N0}."
            );
    }
}
