using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Sets and validates the settings of a job whose devices send statistics, and not a change of weights.</summary>
public static class NewtonRules
{
    private const string Remedy = "Remove this setting, or set 'strategy.type: fedavg'.";

    /// <summary>Masked values then have a step of 2^−19.</summary>
    private const int Levels = 1 << 30;

    /// <summary>The keys whose values <see cref="Apply"/> replaces.</summary>
    private static readonly string[] OwnKeys =
    [
        "work.epochs",
        "work.steps",
        "work.batch",
        "work.learning_rate",
        "work.decay",
        "privacy.clip",
        "secure.value_range",
        "secure.levels",
        "secure.ring_bits",
    ];

    /// <summary>Returns a note if a job that averages its devices' weights could use the strategy instead.</summary>
    /// <param name="plan">The plan of its start version, if that has one.</param>
    public static IEnumerable<string> Suggest(FederatedSpec spec, ModelPlan? plan)
    {
        var isLinear = TableFeatures.Of(spec.Model) is { } features
            ? features.Hidden.Count == 0
            : AdditiveModels.FindObstacle(plan) is null;
        if (
            isLinear
            && spec is { Stop.Rounds: > 0, Strategy.Type: FedAvg.Type or AveragedAdaptive.Type }
            && !FindConflicts(spec).Any()
        )
            yield return $"The job trains a linear model with {spec.Strategy.Type}. A job with 'strategy: {{ type: {Newton.Type} }}' would learn it in far fewer rounds, and needs no learning rate.";
    }

    /// <summary>Makes devices take one full-batch step with the rate 1, which turns the training graph's outputs into their update.</summary>
    internal static FederatedSpec Apply(FederatedSpec spec) =>
        spec with
        {
            Strategy = new() { Type = Newton.Type },
            Work = new()
            {
                Batch = 0,
                LearningRate = 1,
                MaxExamples = spec.Work.MaxExamples,
            },
            Privacy = spec.Privacy is { } privacy ? privacy with { Clip = 1 } : null,
            Secure = spec.Secure is { } secure
                ? secure with
                {
                    ValueRange = Newton.ValueRange,
                    Levels = Levels,
                    RingBits = 64,
                }
                : null,
        };

    /// <summary>Rejects the keys of a document that the strategy sets itself.</summary>
    internal static IEnumerable<FederatedProblem> FindOwnKeys(Func<string, bool> hasKey) =>
        OwnKeys
            .Where(hasKey)
            .Select(key => new FederatedProblem(
                key,
                $"the strategy {Newton.Type} needs no tuning, and sets this value itself. {Remedy}"
            ));

    internal static IEnumerable<FederatedProblem> Find(FederatedSpec spec)
    {
        if (spec.Strategy.Type != Newton.Type)
            return [];

        var own = Apply(spec);
        return (own.Work, own.Privacy, own.Secure) == (spec.Work, spec.Privacy, spec.Secure)
            ? FindConflicts(spec)
            :
            [
                new(
                    "strategy.type",
                    $"{Newton.Type} sets the devices' work and the ranges of their updates itself; submit the job as YAML or JSON."
                ),
            ];
    }

    internal static IEnumerable<FederatedProblem> FindConflicts(FederatedSpec spec)
    {
        (string Key, bool IsSet, string Reason)[] settings =
        [
            ("model.personal", spec.Model.Personal.Count > 0, "devices train no weights"),
            ("model.clusters", spec.Model.Clusters > 1, "the cluster solves for one model"),
            ("model.graph", spec.Model.Graph is false, "the training graph computes the sums"),
            ("model", spec.Model.Tuning is not null, "'rates', 'lora' and the like do not apply"),
            ("aggregation.rule", spec.Aggregation.Rule != RobustRules.Mean, "only sums are valid"),
            ("screening", spec.Screening != new ScreeningSpec(), "an update is no weight change"),
            (
                "update.encoding",
                spec.Update.Encoding is not UpdateEncoding.Float32,
                "the sums must be exact"
            ),
            ("privacy.adaptive", spec.Privacy?.Adaptive is not null, "the clipping norm is fixed"),
        ];
        return settings
            .Where(setting => setting.IsSet)
            .Select(setting => new FederatedProblem(
                setting.Key,
                $"with the strategy {Newton.Type}, {setting.Reason}. {Remedy}"
            ));
    }
}
