using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Documents;
using OrleansMl.Federated.Core.Rounds.SecondOrder;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>Creates server strategies from their configured names.</summary>
public static class ServerStrategies
{
    private const string LearningRate = "learning_rate";
    private const string Momentum = "momentum";
    private const string Beta1 = "beta1";
    private const string Beta2 = "beta2";
    private const string Tau = "tau";
    private const string BiasCorrection = "bias_correction";
    private const string Fairness = "q";
    private const string MaxLoss = "max_loss";

    /// <summary>FedBuff's key: updates whose base is more than this many versions old are rejected on arrival.</summary>
    internal const string MaxStaleness = "max_staleness";

    internal static IReadOnlyList<string> Types =>
        Declarations.Of(typeof(StrategyParameters)).Words;

    /// <param name="spec">The strategy's type and parameters. Missing parameters take their defaults.</param>
    /// <exception cref="ArgumentException">The type is unknown.</exception>
    public static IServerStrategy Create(StrategySpec spec, LocalWork work)
    {
        ArgumentNullException.ThrowIfNull(spec);
        ArgumentNullException.ThrowIfNull(work);
        var max = work.MaxExamples;
        return spec.Type switch
        {
            Newton.Type => new Newton(max),
            AveragedAdaptive.Type => new AveragedAdaptive(max),
            FedAvg.Type or FedAvg.ProximalType => new FedAvg(Get(LearningRate), max, spec.Type),
            FedAvgMomentum.Type => new FedAvgMomentum(Get(LearningRate), Get(Momentum), max),
            FedAdagrad.Type => new FedAdagrad(Get(LearningRate), Get(Tau), max),
            FedAdam.Type => new FedAdam(Rates(), max),
            FedYogi.Type => new FedYogi(Rates(), max),
            Scaffold.Type => new Scaffold(Get(LearningRate)),
            FedNova.Type => new FedNova(Get(LearningRate), max),
            QFedAvg.Type => new QFedAvg(Get(Fairness), 1 / work.LearningRate, Get(MaxLoss)),
            FedBuff.Type => new FedBuff(Get(LearningRate)),
            UnboundCustomStrategy.Type => new UnboundCustomStrategy(max),
            _ => throw new ArgumentException(
                $"Unknown strategy '{spec.Type}'; expected one of {string.Join(", ", Types)}.",
                nameof(spec)
            ),
        };

        AdaptiveRates Rates() =>
            new(Get(LearningRate), Get(Beta1), Get(Beta2), Get(Tau), Get(BiasCorrection) != 0);

        double Get(string key) =>
            spec.Parameters.TryGetValue(key, out var value)
                ? value
                : Declarations.NumbersOf(new StrategyParameters { Type = spec.Type })[key];
    }
}
