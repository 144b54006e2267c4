using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Documents;
using OrleansMl.Federated.Core.Rounds.SecondOrder;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Completes the spec of a job that starts from its features, or that has the strategy <c>newton</c>.</summary>
internal static class TableStarts
{
    /// <summary>Returns the spec, and reports what is wrong with the keys that it was completed from.</summary>
    public static FederatedSpec Apply(
        FederatedSpec spec,
        FederatedContent content,
        bool namesStrategy,
        DocumentParseContext reading
    )
    {
        if (content.Model is not { } model)
            return spec;

        var features = model.ToFeatures();
        List<FederatedProblem> problems =
        [
            .. features is null ? FeatureRules.FindMisplaced(model) : FeatureRules.Find(features),
        ];
        if (features is not null && content.Statistics is not null)
            problems.Add(
                new(
                    "statistics",
                    "a job that starts from its features collects their statistics; remove this setting."
                )
            );

        if (
            features is not null
            && model is { Start: not null } and ({ Personal.Count: > 0 } or { Clusters: > 1 })
        )
            problems.Add(
                new(
                    "model.input_features",
                    "a version can get new features only if all devices share one model; remove 'personal' and 'clusters'."
                )
            );

        if (features is not null && problems.Count == 0)
        {
            var output = features.Outputs[0];
            spec = spec with
            {
                Model = spec.Model with
                {
                    Features = features.ToJson(),
                    Tuning = (model with { Inputs = [], Outputs = [] }).ToJson(),
                },
                Statistics = features.ToStatistics(spec.Privacy is not null),
                Evaluation = spec.Evaluation
                    is { OnDevices: true, TargetMin: null, TargetMax: null } evaluation
                    ? evaluation with
                    {
                        TargetMin = output.Min,
                        TargetMax = output.Max,
                    }
                    : spec.Evaluation,
            };
        }

        var isDefault =
            spec.Model.Features is not null
            && model is { Start: null, Hidden.Count: 0 }
            && !namesStrategy;
        if (isDefault || spec.Strategy.Type == Newton.Type)
        {
            spec = NewtonRules.Apply(spec);
            problems.AddRange(NewtonRules.FindOwnKeys(reading.Places.ContainsKey));
        }

        foreach (var problem in problems.Concat(FeatureRules.FindExcess(spec)))
            reading.ReportKey(problem.Key, problem.Message);
        return spec;
    }
}
