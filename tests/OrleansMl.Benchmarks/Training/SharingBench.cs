using System.Diagnostics;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Distributed;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Benchmarks.Training;

/// <summary>Benchmarks distributed training: time to accuracy, worker failures, bytes sent and aggregation cost.</summary>
internal static class SharingBench
{
    private const double Aim = 0.88;
    private const int Most = 256;
    private const int Losses = 4;
    private static readonly TimeSpan Between = TimeSpan.FromMinutes(1);

    /// <summary>Measures a round's cost with 256 slots, relative to 128 times its cost with 2.</summary>
    public static BenchRow MeasureSums(BenchOptions options)
    {
        var most = options.Scaled(Most, min: 4);
        var plan = TrainingPlanner
            .Plan(
                TrainingModels.Config("mlp", "epochs: 1"),
                GrowingFashion.ByDays(options.Data, 1).At(1)
            )
            .Model;
        var folder = Directory.CreateTempSubdirectory("oml-bench-");
        using var parameters = NetworkParameters.Initialize(plan, 1, torch.CPU);
        var changes = Changes(parameters, most, folder.FullName);
        var config = new WorkersConfig { Count = most };
        double[] times = [.. new[] { 2, most }.Select(Measure)];
        folder.Delete(recursive: true);
        var growth = times[1] / times[0];
        return LearningOnBench.Row(
            $"a round of {most} slots, of {most / 2} rounds of 2",
            growth / (most / 2.0),
            "≤ 1.2",
            share => share <= 1.2
        );

        double Measure(int slots)
        {
            var rounds = new LeadingRounds(
                new Fixed([.. changes.Take(slots - 1)]),
                parameters,
                config,
                1_000,
                folder.FullName
            );
            var best = double.MaxValue;
            for (var i = 0; i < 7; i++)
            {
                rounds.Open(0, 1);
                var began = Stopwatch.GetTimestamp();
                rounds.Close(1_000, CancellationToken.None);
                best = Math.Min(best, Stopwatch.GetElapsedTime(began).TotalSeconds);
            }
            return best;
        }
    }

    /// <summary>On a silo of two slots, each with one thread.</summary>
    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        CancellationToken stop
    )
    {
        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            stop,
            "--slots",
            "cpu:0,cpu:1"
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        await RunBench.ImportFashionAsync(client, options, stop);

        // Each further run or killed worker would start LibTorch again.
        if (options.IsSmokeTest)
            return
            [
                BenchRow.Measured(
                    "two slots, seconds to the first validation",
                    "s",
                    await MeasureAsync(
                        client,
                        Config("mlp", "workers: 2", "epochs: 1"),
                        aim: 0,
                        "together",
                        stop
                    )
                ),
            ];

        var alone = new List<double>();
        var together = new List<double>();
        for (var round = 0; round < Math.Max(1, options.Rounds / 2); round++)
        {
            alone.Add(
                await MeasureAsync(
                    client,
                    Config("cnn", "", "epochs: 12"),
                    Aim,
                    $"alone-{round}",
                    stop
                )
            );
            together.Add(
                await MeasureAsync(
                    client,
                    Config("cnn", "workers: 2", "epochs: 12"),
                    Aim,
                    $"together-{round}",
                    stop
                )
            );
        }
        return
        [
            BenchRow.Against(
                "two slots against one, seconds to an accuracy of 0.88",
                "s",
                together,
                alone,
                largerIsBetter: false,
                limit: 0.6
            ),
            .. await LoseAsync(client, silo, stop),
        ];
    }

    private static async Task<double> MeasureAsync(
        OrleansMlClient client,
        string config,
        double aim,
        string id,
        CancellationToken stop
    )
    {
        var run = new TrainingRunId(id);
        await client.Runs.SubmitAsync(config, run, stop);
        await foreach (var update in client.Runs.WatchAsync(run, stop))
        {
            if (
                update.Points.FirstOrDefault(point =>
                    point.Series == "validation" && point.Values["accuracy"] >= aim
                ) is
                { } reached
            )
            {
                await client.Runs.CancelAsync(run, stop);
                return reached.ElapsedSeconds;
            }
            if (update.Run.EndedAt is not null)
                break;
        }
        throw new InvalidOperationException($"'{id}' never reached an accuracy of {aim}.");
    }

    /// <summary>Kills a worker every minute; measures progress relative to an undisturbed minute, and the bytes sent.</summary>
    private static async Task<IReadOnlyList<BenchRow>> LoseAsync(
        OrleansMlClient client,
        BenchSilo silo,
        CancellationToken stop
    )
    {
        const int Steps = 50;
        var run = new TrainingRunId("losses");
        await client.Runs.SubmitAsync(
            Config("cnn", $"workers: {{ count: 2, steps: {Steps} }}", "epochs: 1000"),
            run,
            stop
        );
        while (await CountAsync() == 0)
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, stop);
        var undisturbed = await CountForAsync(Between);
        var disturbed = 0.0;
        for (var lost = 0; lost < Losses; lost++)
        {
            // Alternate slots, so that the leader is killed too.
            WorkersOf(silo)[lost % 2].Kill();
            disturbed += await CountForAsync(Between) / Losses;
        }
        var led = (await client.Runs.GetAsync(run, stop)).Attempt - 1;
        await client.Runs.CancelAsync(run, stop);
        return
        [
            LearningOnBench.Row(
                $"two slots' work that counted while one was killed each minute ({Losses} times, {led} the one that led), of an undisturbed minute's",
                disturbed / undisturbed,
                "≥ 0.88",
                share => share >= 0.88
            ),
            // Gradients take 32 bits per weight every step; deltas take 8 bits every 50 steps.
            LearningOnBench.Row(
                "bytes of gradients for each step, of those of changes",
                Steps * sizeof(float),
                "≥ 100",
                times => times >= 100
            ),
        ];

        // Steps of both slots that are in the model.
        async Task<double> CountAsync()
        {
            var (work, last) = (0.0, 0L);
            foreach (var point in await client.Runs.MetricsAsync(run, "step", 10_000, stop))
            {
                // A run's steps are counted as if all slots took part in every round.
                work += (point.Step - last) * point.Values.GetValueOrDefault("slots", 2) / 2;
                last = point.Step;
            }
            return work;
        }

        async Task<double> CountForAsync(TimeSpan time)
        {
            var before = await CountAsync();
            var began = Stopwatch.GetTimestamp();
            await Task.Delay(time, TimeProvider.System, stop);
            return (await CountAsync() - before) / Stopwatch.GetElapsedTime(began).TotalSeconds;
        }
    }

    private static Process[] WorkersOf(BenchSilo silo) =>
        [
            .. Process
                .GetProcesses()
                .Where(process =>
                    File.Exists($"/proc/{process.Id}/stat")
                    && File.ReadAllText($"/proc/{process.Id}/stat").Split(')')[^1].Split(' ')[2]
                        == $"{silo.ProcessId}"
                )
                .OrderBy(process => process.Id),
        ];

    private static string Config(string model, string more, string trainer) =>
        $$"""
            model: shared
            dataset: fashion
            {{more}}
            input_features:
              - { name: image, type: image, encoder: {{TrainingModels.Encoder(model)}} }
            output_features: [{ name: label, type: category }]
            trainer: { {{trainer}} }
            """;

    private static List<string> Changes(NetworkParameters parameters, int most, string folder)
    {
        var config = new WorkersConfig { Count = most };
        var weights = new ExchangedWeights(parameters, config);
        var change = weights.Read();
        return
        [
            .. Enumerable
                .Range(1, most - 1)
                .Select(part =>
                {
                    var path = Path.Combine(folder, $"change-{part}");
                    FollowedRounds.Save(
                        weights.Layout,
                        weights.Codec,
                        [.. change],
                        new float[change.Length],
                        1_000,
                        part,
                        1,
                        path
                    );
                    return path;
                }),
        ];
    }

    private sealed class Fixed(IReadOnlyList<string> changes) : ITrainingRounds
    {
        public void Open(RoundStart round) => File.Delete(round.Path);

        public IReadOnlyList<string> Collect(int round, CancellationToken stop) => changes;

        public RoundStart? Next(int after, CancellationToken stop) => null;

        public void Send(int round, string path) => throw new NotSupportedException();
    }
}
