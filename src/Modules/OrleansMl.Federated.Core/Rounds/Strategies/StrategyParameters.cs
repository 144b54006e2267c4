using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Documents;
using OrleansMl.Federated.Core.Rounds.SecondOrder;

namespace OrleansMl.Federated.Core.Rounds.Strategies;

/// <summary>The keys of a job's <c>strategy</c>. Booleans are stored in the strategy's parameters as 1 or 0.</summary>
internal sealed record StrategyParameters
{
    private const string Step = "The server's step size.";
    private const string Rate = "learning_rate";
    private const string Adaptive = $"{FedAdam.Type} {FedYogi.Type}";

    [Key(
        "The server optimizer. Without this key, a job that starts from its features uses newton, and most other jobs without a learning rate use adaptive."
    )]
    [Words(
        Newton.Type,
        AveragedAdaptive.Type,
        FedAvg.Type,
        FedAvgMomentum.Type,
        FedAvg.ProximalType,
        FedAdagrad.Type,
        FedAdam.Type,
        FedYogi.Type,
        Scaffold.Type,
        FedNova.Type,
        QFedAvg.Type,
        FedBuff.Type,
        UnboundCustomStrategy.Type
    )]
    public string Type { get; init; } = FedAvg.Type;

    [Key(
        Step,
        For = $"{FedAvg.Type} {FedAvgMomentum.Type} {FedAvg.ProximalType} {Scaffold.Type} {FedNova.Type} {FedBuff.Type}"
    )]
    [Range(0, 1_000, Above = true)]
    public double LearningRate { get; init; } = 1;

    [Key(Step, Name = Rate, For = FedAdagrad.Type)]
    [Range(0, 1_000, Above = true)]
    public double AdagradRate { get; init; } = 0.05;

    [Key(Step, Name = Rate, For = Adaptive)]
    [Range(0, 1_000, Above = true)]
    public double AdaptiveRate { get; init; } = 0.01;

    [Key("The momentum coefficient of the server optimizer.", For = FedAvgMomentum.Type)]
    [Range(0, 1, Below = true)]
    public double Momentum { get; init; } = 0.9;

    [Key(
        "The proximal coefficient μ, which keeps each device's weights close to the global weights that it started from.",
        For = FedAvg.ProximalType
    )]
    [Range(0, 1_000)]
    public double Proximal { get; init; } = 0.01;

    [Key("Decay rate of the first moment (the moving average of the updates).", For = Adaptive)]
    [Range(0, 1, Below = true)]
    public double Beta1 { get; init; } = 0.9;

    [Key(
        "Decay rate of the second moment (the moving average of the squared updates).",
        For = Adaptive
    )]
    [Range(0, 1, Below = true)]
    public double Beta2 { get; init; } = 0.99;

    [Key(
        "A small constant for numerical stability, like Adam's epsilon. It is added to the square root of the second moment.",
        For = $"{FedAdagrad.Type} {Adaptive}"
    )]
    [Range(0, 1, Above = true)]
    public double Tau { get; init; } = 0.001;

    [Key(
        "If true, the second moment starts at 0 and the learning rate is bias-corrected, as in some frameworks. If false, the second moment starts at tau squared and no correction is applied, as in the algorithm's original paper.",
        For = Adaptive
    )]
    public bool BiasCorrection { get; init; }

    [Key(
        "Fairness exponent: larger values give more weight to devices with a high loss. With 0, the loss does not affect the weight.",
        For = QFedAvg.Type
    )]
    [Range(0, 20)]
    public double Q { get; init; } = 0.2;

    [Key(
        "The cap on the loss that a device reports. Larger losses are clipped to this value.",
        For = QFedAvg.Type
    )]
    [Range(0, 1_000, Above = true)]
    public double MaxLoss { get; init; } = 10;

    [Key(
        "Maximum staleness of an update. Staleness is the number of times that the global model has changed since the device downloaded it.",
        For = FedBuff.Type
    )]
    [Range(0, 1_000_000)]
    public int MaxStaleness { get; init; } = 10;

    [Key(
        "The name under which the silos' host registered the strategy.",
        For = UnboundCustomStrategy.Type,
        Required = true
    )]
    [Text(DocumentTexts.Resource, 32, DocumentTexts.ResourcePattern)]
    public string? Name { get; init; }

    [Key(
        "The custom strategy's parameters.",
        For = UnboundCustomStrategy.Type,
        Unset = "the strategy's defaults"
    )]
    [Count(1, 64, Keys = "names")]
    public IReadOnlyDictionary<string, double> Parameters { get; init; } =
        new Dictionary<string, double>();

    public StrategySpec ToSpec() =>
        new()
        {
            Type = Type,
            Name = Name,
            Parameters =
                Type == UnboundCustomStrategy.Type ? Parameters : Declarations.NumbersOf(this),
        };
}
