using System.Globalization;
using System.Runtime.InteropServices;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Adversarial;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch;
using OrleansMl.Engines.Torch.Attacks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Safetensors;
using TorchSharp;

namespace OrleansMl.Benchmarks.Reports;

/// <summary>Compares FGSM and PGD with the Adversarial Robustness Toolbox, on the same weights and Fashion-MNIST test images.</summary>
internal static class AttacksPart
{
    private const int PgdSteps = 20;
    private const int TrimThreshold = -1;
    private const int MmapThreshold = -3;

    // At the smaller ε about half of the rows survive every step, which is the harder case for both agreement and time.
    private static readonly double[] Strengths = [0.03, 0.1];

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        // Attacks run in workers, which the silo starts with these allocator settings (see WorkerLauncher).
        if (
            SetAllocator(MmapThreshold, 32 << 20) == 0
            || SetAllocator(TrimThreshold, 1_000_000_000) == 0
        )
            throw new InvalidOperationException(
                "The C library rejected the workers' allocator settings."
            );

        var data = new FashionMnist(options.Data, 20_000, validate: true);
        return
        [
            .. await CompareAsync("mlp", 10_000, data, options, folder, cancellationToken),
            .. await CompareAsync("cnn", 2_000, data, options, folder, cancellationToken),
        ];
    }

    private static async Task<List<BenchRow>> CompareAsync(
        string model,
        int fullRows,
        FashionMnist data,
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var rows = options.Scaled(fullRows, min: options.IsSmokeTest ? 4 : 100);
        var config = TrainingModels.Config(
            model,
            $"epochs: 10, max_steps: {options.Scaled(600, min: options.IsSmokeTest ? 1 : 100)}"
        );
        var weights = Train(data, config, Path.Combine(folder, model));
        var plan = TrainingPlanner.Plan(config, data.Manifest).Model;
        var image = (ImageTransform)plan.Inputs[0].Transform;
        (double Epsilon, int Steps)[] cases =
        [
            .. Strengths.SelectMany(e => new[] { (e, 1), (e, PgdSteps) }),
        ];
        string[] arguments =
        [
            model,
            weights,
            options.Data,
            $"{rows}",
            Text(image.Mean[0]),
            Text(image.Deviation[0]),
            string.Join(',', plan.Heads[0].Classes),
            .. cases.Select(c =>
                $"{Text(c.Epsilon)},{c.Steps},{Text(c.Epsilon * Math.Min(1, PerturbedBatch.StepSize(c.Steps)))}"
            ),
        ];

        List<(double Accuracy, double Seconds)[]> ours = [];
        List<(double Accuracy, double Seconds)[]> peer = [];
        var problem = await PythonPeer.FindProblemAsync(
            options,
            ["art", "torch"],
            cancellationToken
        );
        for (var round = 0; round < options.Rounds; round++)
        {
            ours.Add(Attack(data, plan, weights, rows, cases));
            if (problem is not null)
                continue;

            var result = await PythonPeer.RunAsync(
                options,
                "attacks_art.py",
                arguments,
                cancellationToken
            );
            peer.Add([
                .. result
                    .GetProperty("cases")
                    .EnumerateArray()
                    .Select(c => (c[0].GetDouble(), c[1].GetDouble())),
            ]);
        }

        if (problem is not null)
            return
            [
                BenchRow.Against(
                    $"attacks, {model}: time",
                    "CPU s",
                    [.. ours.Select(round => round.Sum(each => each.Seconds))],
                    [],
                    largerIsBetter: false,
                    problem
                ),
            ];

        List<BenchRow> results = [];
        foreach (var (i, (epsilon, steps)) in cases.Index())
        {
            var name = $"{(steps == 1 ? "FGSM" : $"PGD-{steps}")}, {model}, ε = {Text(epsilon)}";
            var (mine, theirs) = (ours[0][i].Accuracy, peer[0][i].Accuracy);
            results.Add(
                BenchRow.AtMost(
                    $"{name}: difference from ART's accuracy",
                    "points",
                    Math.Round(100 * Math.Abs(mine - theirs), 6),
                    0.5
                ) with
                {
                    Note = $"{mine:0.0000} against {theirs:0.0000} on {rows:N0} images",
                }
            );
            results.Add(
                BenchRow.Against(
                    $"{name}: time",
                    "CPU s",
                    [.. ours.Select(round => round[i].Seconds)],
                    [.. peer.Select(round => round[i].Seconds)],
                    largerIsBetter: false,
                    limit: 0.5
                )
            );
        }
        return results;
    }

    public static string Train(FashionMnist data, string config, string folder)
    {
        using var observer = new BenchObserver();
        var job = new TrainingJob
        {
            Config = config,
            Dataset = data.Manifest,
            ShardPaths = ["memory"],
            ScratchDirectory = folder,
            Device = "cpu:0",
        };
        return new TorchTrainingEngine(data, TimeProvider.System).Train(job, observer).WeightsPath;
    }

    private static (double Accuracy, double Seconds)[] Attack(
        FashionMnist data,
        ModelPlan plan,
        string weights,
        int rows,
        (double Epsilon, int Steps)[] cases
    )
    {
        torch.set_num_threads(1);
        var file = SafetensorsFile.Read(weights);
        using var parameters = NetworkParameters.Initialize(plan, seed: 0, torch.CPU);
        parameters.Set([
            .. parameters.All.Select(p => file.Get(p.Spec.Name).AsSingles().ToArray()),
        ]);

        var table = new TableLoader(data)
            .Load(plan, data.Manifest, ["memory"], CancellationToken.None)
            .Validation.First(rows);
        var labels = ((TargetColumn.Category)table.Targets[0]).Classes;
        double[] targets = [.. Enumerable.Range(0, rows).Select(row => (double)labels[row][0])];
        var attack = new GradientAttack(
            new Network(plan, parameters),
            0,
            PerturbationRange.Of(data.Manifest, plan),
            torch.CPU,
            () => { }
        );

        // The peer warms up in the same way.
        attack.Run(table.First(Math.Min(rows, 256)), targets, Strengths[0], steps: 2);
        return Array.ConvertAll(cases, c =>
        {
            var before = Environment.CpuUsage.TotalTime;
            var accuracy = 1 - attack.Run(table, targets, c.Epsilon, c.Steps).Average();
            return (accuracy, (Environment.CpuUsage.TotalTime - before).TotalSeconds);
        });
    }

    [DllImport("libc", EntryPoint = "mallopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetAllocator(int parameter, int value);

    private static string Text(double value) => value.ToString("G9", CultureInfo.InvariantCulture);
}
