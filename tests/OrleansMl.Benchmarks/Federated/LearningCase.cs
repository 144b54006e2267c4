using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>An algorithm on a partition of Fashion-MNIST.</summary>
/// <param name="Sharded">True for two label-sorted shards per device; false for IID data.</param>
/// <param name="Strategy">The server strategy; <c>fedbuff</c> gets stale updates.</param>
/// <param name="Work">The local training settings.</param>
/// <param name="Most">The maximum number of rounds.</param>
/// <param name="Reference">Rounds to 80, 82 and 85 % of a run of other code, one seed, rates not tuned; 0: not reached, or not known.</param>
internal sealed record LearningCase(
    string Name,
    bool Sharded,
    StrategySpec Strategy,
    LocalWork Work,
    int Most,
    (int At80, int At82, int At85) Reference
)
{
    /// <summary>The accuracy at which to stop; non-IID runs reach 85% late or never.</summary>
    public double Enough => Sharded || Work.Batch == 0 ? 0.82 : 0.85;

    /// <summary>Devices per round.</summary>
    public int Cohort { get; init; } = 10;

    /// <summary>
    /// Rounds that a device skips after participating, like <c>cohort.sit_out_rounds</c>. On non-IID data this covers all classes sooner:
    /// FedAdam needed 49 rounds instead of 64, five-epoch FedAvg 46 instead of 74.
    /// </summary>
    public int SitOut { get; init; } = Sharded ? 5 : 0;

    /// <summary>The aggregation rule; null for the mean.</summary>
    public IRobustRule? Rule { get; init; }

    /// <summary>The behavior of malicious devices.</summary>
    public SimulationAttack Attack { get; init; } = new();

    public const string GradientIid = "FedSGD, IID";
    public const string AverageIid = "FedAvg E1, IID";
    public const string LongAverageIid = "FedAvg E5, IID";
    public const string AverageSharded = "FedAvg E1, two shards";
    public const string LongAverageSharded = "FedAvg E5, two shards";
    public const string AdamSharded = "FedAdam E1, two shards";
    public const string AdagradSharded = "FedAdagrad E1, two shards";
    public const string ScaffoldSharded = "SCAFFOLD E5, two shards";

    public static IReadOnlyList<LearningCase> All { get; } =
    [
        new("Defaults, two shards", true, new() { Type = "adaptive" }, new(), 50, default)
        {
            SitOut = 0,
        },
        new(GradientIid, false, Of("fedavg"), Local(1, 0.3, batch: 0), 300, (197, 262, 0)),
        new(AverageIid, false, Of("fedavg"), Local(1, 0.1), 80, (13, 19, 52)),
        new(LongAverageIid, false, Of("fedavg"), Local(5, 0.1), 30, (3, 4, 12)),
        new(AverageSharded, true, Of("fedavg"), Local(1, 0.05), 250, (120, 161, 0)),
        new(LongAverageSharded, true, Of("fedavg"), Local(5, 0.05), 100, (50, 68, 0)),
        new(
            "FedProx E5, two shards",
            true,
            Of("fedprox"),
            Local(5, 0.05) with
            {
                Proximal = 0.01,
            },
            100,
            default
        ),
        new(AdamSharded, true, Of("fedadam", 0.01), Local(1, 0.05), 200, (47, 57, 181)),
        new(
            AdagradSharded,
            true,
            // The reference's τ, with which weights of small changes move as far as the others. Formula and τ are the same; its 42 rounds are one
            // seed's. With its rate of 0.05, and without turns, ours needed 43 to 80 over seven seeds.
            Of("fedadagrad", 0.03, ("tau", 1e-9)),
            Local(1, 0.05),
            200,
            (42, 65, 179)
        ),
        new(ScaffoldSharded, true, Of("scaffold"), Local(5, 0.05), 100, (36, 66, 0)),
        new("FedBuff E1, two shards", true, Of("fedbuff"), Local(1, 0.05), 250, default),
    ];

    internal static StrategySpec Of(
        string type,
        double rate = 1,
        params (string Name, double Value)[] more
    ) =>
        new()
        {
            Type = type,
            Parameters = new Dictionary<string, double>([
                new("learning_rate", rate),
                .. more.Select(p => new KeyValuePair<string, double>(p.Name, p.Value)),
            ]),
        };

    internal static LocalWork Local(int epochs, double rate, int batch = 10) =>
        new()
        {
            Epochs = epochs,
            Batch = batch,
            LearningRate = rate,
        };
}
