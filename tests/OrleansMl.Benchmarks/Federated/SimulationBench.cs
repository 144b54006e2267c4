using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>
/// Compares the rounds of a simulation on two CPU slots with those of the same simulation in <c>oml</c>. The job is that of
/// <c>examples/federated</c>: 10 of 100 devices train a network with two hidden layers on Fashion-MNIST.
/// </summary>
internal static class SimulationBench
{
    private const int Images = 60_000;
    private const int Devices = 100;
    private const int TimedRounds = 12;

    // These rounds include loading the examples and compiling the code, on both sides.
    private const int WarmUpRounds = 8;

    public static async Task<BenchReport> RunAsync(BenchOptions options, CancellationToken stop)
    {
        await using var silo = await BenchSilo.StartAsync(
            BenchSilo.AllRoles,
            stop,
            "--slots",
            "cpu:0,cpu:1"
        );
        await silo.OmlAsync(
            ["dataset", "import", "simulated", .. Directory.GetFiles(options.Data, "*-ubyte*")],
            stop
        );
        var start = await WriteAsync(
            silo,
            "simulated-start",
            """
            model: simulated-start
            dataset: simulated
            input_features: [{ name: image, type: image, encoder: { type: mlp, hidden: [200, 200] } }]
            output_features: [{ name: label, type: category }]
            trainer: { max_steps: 1 }
            """,
            stop
        );
        await silo.OmlAsync(["train", start, "--follow"], stop);

        List<double> local = [],
            cluster = [];
        for (var i = 0; i < options.Rounds; i++)
        {
            local.Add(await MeasureAsync(silo, $"local-{i}", "", options, stop));
            cluster.Add(
                await MeasureAsync(
                    silo,
                    $"cluster-{i}",
                    "compute: { accelerator: cpu, slots: 2 }",
                    options,
                    stop
                )
            );
        }
        return new BenchReport(
            $"{BenchReport.DescribeMachine()}; one silo with two CPU slots; the peer is the local simulation",
            [
                BenchRow.Against(
                    "a round of 10 simulated devices",
                    "s",
                    cluster,
                    local,
                    largerIsBetter: false,
                    limit: 1.2
                ),
            ]
        );
    }

    /// <summary>Returns the mean seconds from the end of one round to the end of the next.</summary>
    private static async Task<double> MeasureAsync(
        BenchSilo silo,
        string name,
        string compute,
        BenchOptions options,
        CancellationToken stop
    )
    {
        var (warmUp, timed) = (options.Scaled(WarmUpRounds), options.Scaled(TimedRounds));
        var job = await WriteAsync(
            silo,
            name,
            $$"""
            name: {{name}}
            model: { start: simulated-start, register_as: {{name}} }
            cohort: { size: 10, quorum: 10, overprovision: 1 }
            work: { epochs: 1, batch: 10, learning_rate: 0.05 }
            stop: { rounds: {{warmUp + timed}} }
            seed: 1
            """,
            stop
        );
        var simulation = await WriteAsync(
            silo,
            $"{name}-simulation",
            $$"""
            job: {{job}}
            data: { type: dataset, name: simulated, inputs: [image], target: label, most: {{options.Scaled(
                Images,
                min: 10
            )}} }
            pacing: skip
            devices: {{options.Scaled(Devices, min: 10)}}
            {{compute}}
            """,
            stop
        );
        Console.Error.WriteLine(
            (await silo.OmlAsync(["federated-job", "simulate", simulation], stop))
                .TrimEnd()
                .Split('\n')[^1]
        );

        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        var rounds = await client.Federated.GetRoundsAsync(
            name,
            from: warmUp,
            cancellationToken: stop
        );
        return (rounds[^1].EndedAt - rounds[0].EndedAt).TotalSeconds / (rounds.Count - 1);
    }

    private static async Task<string> WriteAsync(
        BenchSilo silo,
        string name,
        string text,
        CancellationToken stop
    )
    {
        var path = Path.Combine(silo.Folder, $"{name}.yaml");
        await File.WriteAllTextAsync(path, text, stop);
        return path;
    }
}
