using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>
/// Measures each aggregation rule on Fashion-MNIST with 20% malicious devices: 100 IID devices, 30 per round, about 6 of them attackers. Runs
/// in process, like <see cref="LearningBench"/>.
/// </summary>
internal static class AttackBench
{
    private const int Seeds = 3;
    private const int Rounds = 15;
    private const int Cohort = 30;

    // With 20 attackers in 100, a cohort of 30 rarely has more than 12.
    private const int Byzantine = 12;

    private const double Allowed = 0.03;

    private static readonly SimulationAttack[] Attacks =
    [
        new(AttackKind.SignFlip, Share: 0.2, Factor: 5),
        new(AttackKind.Scaled, Share: 0.2, Factor: 20),
        new(AttackKind.Colluding, Share: 0.2, Factor: 5),
    ];

    private static readonly (string Name, IRobustRule Rule)[] Rules =
    [
        ("Multi-Krum", Krum.CreateMultiKrum(Byzantine, Cohort - Byzantine)),
        ("trimmed mean", new TrimmedMean(0.4)),
        ("geometric median", new GeometricMedian()),
    ];

    public static Task<BenchReport> RunAsync(BenchOptions options, CancellationToken stop)
    {
        var rounds = options.Scaled(Rounds);
        var data = new LearningData(options.Data);
        using var workers = new RoundWorkers(Environment.ProcessorCount, "attacks");
        int[] seeds = [.. Enumerable.Range(1, Math.Min(Seeds, options.Rounds))];
        var clean = Measure("mean, nobody attacks", new SimulationAttack(), rule: null);
        var rows = new List<BenchRow> { Row("mean, nobody attacks", clean, "–", _ => true) };
        foreach (var attack in Attacks.Take(options.IsSmokeTest ? 1 : Attacks.Length))
        {
            var what = $"{attack.Kind} × {attack.Factor}";
            rows.Add(
                Row($"{what}: mean", Measure($"{what}: mean", attack, rule: null), "–", _ => true)
            );
            foreach (var (name, rule) in Rules)
                rows.Add(
                    Row(
                        $"{what}: {name}",
                        Measure($"{what}: {name}", attack, rule),
                        "within 3 points of the clean run",
                        lost => lost <= Allowed
                    )
                );
        }
        return Task.FromResult(
            new BenchReport(
                $"{BenchReport.DescribeMachine()}; {rounds} rounds of {Cohort} of 100 devices, 20 of them attack; in process",
                rows
            )
        );

        double[] Measure(string name, SimulationAttack attack, IRobustRule? rule) =>
            [
                .. seeds.Select(seed =>
                    Accuracy(name, attack, rule, data, rounds, seed, workers, stop)
                ),
            ];

        BenchRow Row(string name, double[] accuracies, string goal, Func<double, bool> holds)
        {
            // Seed by seed: both runs began with the same weights and the same devices.
            var lost = BenchRow.Median([.. clean.Zip(accuracies, (c, a) => c - a)]);
            return new BenchRow(
                name,
                "accuracy, %",
                100 * BenchRow.Median(accuracies),
                100 * BenchRow.Median(clean),
                null,
                goal,
                holds(lost)
            )
            {
                OursSpread = [100 * accuracies.Min(), 100 * accuracies.Max()],
                Rounds = seeds.Length,
            };
        }
    }

    /// <summary>The accuracy after the last round; 0 where the training diverged.</summary>
    private static double Accuracy(
        string name,
        SimulationAttack attack,
        IRobustRule? rule,
        LearningData data,
        int rounds,
        long seed,
        IWorkers workers,
        CancellationToken stop
    )
    {
        var what = new LearningCase(
            name,
            Sharded: false,
            LearningCase.Of("fedavg"),
            LearningCase.Local(epochs: 1, rate: 0.1),
            rounds,
            default
        )
        {
            Cohort = Cohort,
            Rule = rule,
            Attack = attack,
        };
        using var world = new LearningWorld(what, data, seed, workers);
        var accuracy = 0.0;
        try
        {
            for (var round = 0; round < rounds; round++)
                accuracy = world.Run(stop);
        }
        catch (InvalidDataException error)
        {
            // The server throws this when a step produces non-finite weights.
            Console.Error.WriteLine($"{name}, seed {seed}: {error.Message}");
            return 0;
        }
        Console.Error.WriteLine(
            string.Create(
                System.Globalization.CultureInfo.InvariantCulture,
                $"{name}, seed {seed}: {accuracy:0.0000}"
            )
        );
        return accuracy;
    }
}
