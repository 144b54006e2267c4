using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Client.Models;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>Two silos of their own with API keys, each with one compute slot.</summary>
public sealed class ClusterSimulationTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string ApiKey = "cluster-simulation-key-0123456789abcdef";
    private const int Cohort = 60;

    private const string Simulation = """
        job: job.yaml
        data: { type: dataset, name: points, inputs: [x, y], target: label }
        devices: 100
        pacing: skip
        partition: { type: dirichlet }
        """;

    private static readonly string[] Silos = ["silo-1", "silo-2"];

    private readonly ClusterScript _script = new(
        Directory.CreateTempSubdirectory("oml-simulation-").FullName,
        $"--Silo:GatewayPort 0 --slots cpu:0 --OrleansMl:Reports:Automatic=false --Security:ApiKeys root:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ApiKey)))}"
    );
    private OrleansMlClient _client = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_simulation_gives_the_local_weights_whichever_of_its_silos_is_killed()
    {
        await File.WriteAllTextAsync(InFolder("simulation.yaml"), Simulation, Token);
        await File.WriteAllTextAsync(InFolder("job.yaml"), Job("local"), Token);
        await OmlAsync("federated-job", "simulate", InFolder("simulation.yaml"));
        var local = await WeightsAsync("local");
        Assert.True(Difference(local, await WeightsAsync("start")) > 1e-2);

        foreach (var (job, killsOwnSilo) in new[] { ("slot-lost", false), ("task-lost", true) })
        {
            await _script.RunAsync("scale", "2");
            var task = await SimulateAsync(job, killsOwnSilo);

            var result = JsonElement.Parse(task.Result!);
            var difference = Difference(local, await WeightsAsync(job));
            output.WriteLine($"{job}: the weights differ by {difference}; {task.Result}");
            Assert.InRange(difference, 0, 1e-4);
            Assert.Equal(
                3 * Cohort,
                result.GetProperty("statistics").GetProperty("accepted").GetInt32()
            );
            Assert.Equal(2, result.GetProperty("slots").GetPropertyCount());
            Assert.True(!killsOwnSilo || task.Attempts[0].Outcome is AttemptOutcome.LeaseLost);
            Assert.Equal(
                [Cohort, Cohort, Cohort],
                (await _client.Federated.GetRoundsAsync(job, cancellationToken: Token)).Select(
                    round => round.Accepted
                )
            );
        }
    }

    public async ValueTask InitializeAsync()
    {
        await _script.RunAsync("up", "--silos", "2", "--no-build");
        _client = new OrleansMlClient(
            new OrleansMlClientOptions
            {
                Endpoints = [.. Silos.Select(_script.Url)],
                ApiKey = ApiKey,
            }
        );

        await File.WriteAllLinesAsync(
            InFolder("points.csv"),
            [
                "x,y,label",
                .. Enumerable
                    .Range(0, 4_000)
                    .Select(i => $"{i % 101}.5,{i % 7}.5,class{i % 7 / 3}"),
            ],
            Token
        );
        await _client.Datasets.ImportAsync(
            "points",
            [InFolder("points.csv")],
            new DatasetImportOptions(),
            cancellationToken: Token
        );
        await File.WriteAllTextAsync(
            InFolder("start.yaml"),
            """
            model: start
            dataset: points
            input_features: [{ name: x, type: number }, { name: y, type: number }]
            output_features: [{ name: label, type: category }]
            combiner: { type: concat, hidden: [16], dropout: 0 }
            trainer: { max_steps: 1 }
            """,
            Token
        );
        await OmlAsync("train", InFolder("start.yaml"), "--follow");
    }

    public async ValueTask DisposeAsync()
    {
        _client?.Dispose();
        await _script.RunAsync("down", "--delete");
    }

    // Each device's residual must follow it from slot to slot.
    private static string Job(string name) =>
        $$"""
            name: {{name}}
            model: { start: start, register_as: {{name}} }
            cohort: { size: {{Cohort}}, quorum: {{Cohort}}, overprovision: 1 }
            work: { epochs: 20, batch: 4, learning_rate: 0.02 }
            update: { encoding: top_k, share: 0.2 }
            stop: { rounds: 3 }
            seed: 1
            """;

    private static float Difference(float[] first, float[] second) =>
        first.Zip(second, (a, b) => Math.Abs(a - b)).Max();

    /// <summary>Runs a simulation, and kills a silo while both slots train in the second round.</summary>
    /// <param name="killsOwnSilo">Whether to kill the silo of the simulation's own task, or the other one.</param>
    private async Task<WorkSnapshot> SimulateAsync(string job, bool killsOwnSilo)
    {
        var task = await _client.Federated.SimulateAsync(
            new SimulationRequest { Simulation = Simulation, Job = Job(job) },
            Token
        );

        // The job pauses after its first round until the slower slot is ready too.
        await WaitUntilAsync(state => state.Round > 0);
        await _client.Federated.PauseAsync(job, Token);
        await WaitUntilAsync(_ => task.Progress?.Counts.GetValueOrDefault("slots") == 2);
        await _client.Federated.ResumeAsync(job, Token);
        await WaitUntilAsync(state => state is { Round: > 2 } or { Round: 2, Accepted: >= 10 });

        var victim = Silos.Single(silo =>
            task.Attempts[^1].Slot.StartsWith(silo, StringComparison.Ordinal) == killsOwnSilo
        );
        await Processes.SignalAsync("KILL", _script.ProcessId(victim));
        var killedAt = TimeProvider.System.GetUtcNow();

        task = await _client.Work.WatchAsync(task.Id, Token).LastAsync(Token);
        Assert.True(task.Phase is WorkPhase.Succeeded, task.Error);
        Assert.True((await _client.Federated.GetAsync(job, Token)).EndedAt > killedAt);
        return task;

        async Task WaitUntilAsync(Func<FederatedJobSnapshot, bool> condition)
        {
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
            while (!condition(await _client.Federated.GetAsync(job, Token)))
            {
                task = await _client.Work.GetAsync(task.Id, Token);
                Assert.True(task.Phase < WorkPhase.Succeeded, task.Error);
                await timer.WaitForNextTickAsync(Token);
            }
        }
    }

    private async Task<float[]> WeightsAsync(string model)
    {
        var path = InFolder($"{model}.safetensors");
        await _client.Models.DownloadAsync(model, "latest", ModelFile.Weights, path, Token);
        return
        [
            .. SafetensorsFile
                .Read(path)
                .Tensors.OrderBy(tensor => tensor.Name, StringComparer.Ordinal)
                .SelectMany(tensor => tensor.AsSingles().ToArray()),
        ];
    }

    private string InFolder(string name) => Path.Combine(_script.Folder, name);

    private async Task OmlAsync(params string[] arguments)
    {
        var program = Path.Combine(
            ClusterScript.Root,
            "src/OrleansMl.Cli/bin",
            ClusterScript.Configuration,
            "net11.0/oml"
        );
        using var oml = Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                Environment =
                {
                    ["OML_URL"] = $"{_script.Url(Silos[0])}",
                    ["OML_API_KEY"] = ApiKey,
                },
            }
        )!;
        var printed = await Task.WhenAll(
            oml.StandardOutput.ReadToEndAsync(Token),
            oml.StandardError.ReadToEndAsync(Token)
        );
        await oml.WaitForExitAsync(Token);
        Assert.True(oml.ExitCode == 0, string.Concat(printed));
    }
}
