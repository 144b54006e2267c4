using System.Diagnostics;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Training;

/// <summary>Three silos of their own, each with one GPU that <c>scripts/fake-gpu-worker</c> simulates. The GPU of silo-1 is broken.</summary>
public sealed class BrokenGpuTests : IAsyncLifetime
{
    private const string BrokenSlot = "silo-1/cuda:0";

    private const string OnGpu =
        "trainer: { epochs: 2 }\ncompute: { accelerator: cuda, max_attempts: 1 }";
    private const string Network = "trainer: { epochs: 2 }\ncompute: { max_attempts: 1 }";

    private static readonly string[] Silos = ["silo-1", "silo-2", "silo-3"];
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-gpus-").FullName;
    private OrleansMlClient _client = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Runs_succeed_without_the_broken_gpu_and_an_alert_names_it()
    {
        var slots = await WaitForSlotsAsync(slots =>
            slots.Count(slot => slot.Problem is null) == 5
        );
        var broken = Assert.Single(slots, slot => slot.Problem is not null);
        Assert.Equal(
            (BrokenSlot, "The device 'cuda:0' is broken (simulated)."),
            (broken.Slot, broken.Problem)
        );

        var runs = await Task.WhenAll(
            Enumerable.Range(0, 20).Select(i => TrainAsync($"run-{i}", OnGpu))
        );
        Assert.Equal(
            ["silo-2/cuda:0", "silo-3/cuda:0"],
            runs.Select(run => Assert.Single(run.Attempts).Slot).Distinct().Order()
        );
        await AssertAlertAsync();

        // A GPU that fails after its probe: the run, whose accelerator is auto, moves although it may not fail even once.
        await WaitForSlotsAsync(slots => slots.All(slot => slot.Attempt == 0));
        await File.WriteAllTextAsync(Marker("silo-2"), "", Token);
        var moved = await TrainAsync("moved", Network);
        Assert.Equal(
            [
                ("silo-2/cuda:0", AttemptOutcome.HandedOver),
                ("silo-3/cuda:0", AttemptOutcome.Succeeded),
            ],
            moved.Attempts.Select(attempt => (attempt.Slot, attempt.Outcome))
        );
        Assert.StartsWith("Device error: ", moved.Attempts[0].Error, StringComparison.Ordinal);

        File.Delete(Marker("silo-1"));
        await WaitForSlotsAsync(slots =>
            slots.Where(slot => slot.Problem is not null).ToList() is [{ Slot: "silo-2/cuda:0" }]
        );
    }

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(Marker("silo-1"), "", Token);
        foreach (var silo in Silos)
            await Script(silo).RunAsync("start", silo);
        _client = new OrleansMlClient(Script("silo-1").Url("silo-1").ToString());

        var csv = Path.Combine(_folder, "rows.csv");
        await File.WriteAllLinesAsync(
            csv,
            ["x,y", .. Enumerable.Range(0, 200).Select(i => $"{i},{i * i % 97}")],
            Token
        );
        await _client.Datasets.ImportAsync(
            "rows",
            [csv],
            new DatasetImportOptions(),
            cancellationToken: Token
        );
    }

    public async ValueTask DisposeAsync()
    {
        _client?.Dispose();
        await Script("silo-1").RunAsync("down", "--delete");
        Directory.Delete(_folder, recursive: true);
    }

    private string Marker(string silo) => Path.Combine(_folder, $"{silo}.broken");

    private ClusterScript Script(string silo) =>
        new(
            Path.Combine(_folder, "cluster"),
            $"--Silo:GatewayPort 0 --Telemetry:Prometheus true --slots cuda:0 --Workers:Path {ClusterScript.Root}/scripts/fake-gpu-worker --Workers:DeviceProbeSeconds 2 --OrleansMl:Reports:Automatic false"
        )
        {
            Variables =
            {
                ["FAKE_GPU_BROKEN"] = Marker(silo),
                ["FAKE_GPU_WORKER"] =
                    $"{ClusterScript.Root}/src/OrleansMl.Worker/bin/{ClusterScript.Configuration}/net11.0/OrleansMl.Worker.dll",
            },
        };

    private async Task<TrainingRunSnapshot> TrainAsync(string name, string settings)
    {
        var id = new TrainingRunId(name);
        await _client.Runs.SubmitAsync(
            $$"""
            model: {{name}}
            dataset: rows
            input_features: [{ name: x, type: number }]
            output_features: [{ name: y, type: number }]
            {{settings}}
            """,
            id,
            Token
        );
        var run = (await _client.Runs.WatchAsync(id, Token).LastAsync(Token)).Run;
        Assert.True(run.Phase is TrainingRunPhase.Succeeded, $"{name} is {run.Phase}: {run.Error}");
        return run;
    }

    // Only the cluster's status reports slots, so it has to be polled.
    private async Task<IReadOnlyList<SlotSnapshot>> WaitForSlotsAsync(
        Func<IReadOnlyList<SlotSnapshot>, bool> isReached
    )
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(Token);
        timeout.CancelAfter(TimeSpan.FromMinutes(1));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        while (true)
        {
            var slots = (await _client.StatusAsync(timeout.Token)).Pool.Slots;
            if (isReached(slots))
                return slots;
            await timer.WaitForNextTickAsync(timeout.Token);
        }
    }

    /// <summary>Evaluates the shipped alert rules on the series that the silos export now.</summary>
    private async Task AssertAlertAsync()
    {
        using var http = new HttpClient();
        List<string> lines = [];
        foreach (var silo in Silos)
            lines.AddRange(
                (
                    await http.GetStringAsync(new Uri(Script(silo).Url(silo), "metrics"), Token)
                ).Split('\n')
            );

        var series = lines
            .Where(line => line.StartsWith("oml_slot_unavailable{", StringComparison.Ordinal))
            .Select(line => line.Split(' '))
            .Select(sample => new { series = sample[0], values = $"{sample[1]}x10" });
        var file = Path.Combine(_folder, "alerts.test.yml");
        await File.WriteAllTextAsync(
            file,
            $$"""
            rule_files: [{{ClusterScript.Root}}/cluster-config/monitoring/alerts.yml]
            tests:
              - interval: 1m
                input_series: {{JsonSerializer.Serialize(series)}}
                promql_expr_test:
                  - expr: count by (alertname, silo, slot) (ALERTS{alertstate="firing"})
                    eval_time: 5m
                    exp_samples:
                      - labels: '{alertname="SlotUnavailable",silo="silo-1",slot="{{BrokenSlot}}"}'
                        value: 1
            """,
            Token
        );

        using var promtool = Process.Start(
            new ProcessStartInfo("promtool", ["test", "rules", file])
            {
                RedirectStandardError = true,
                UseShellExecute = false,
            }
        )!;
        var errors = await promtool.StandardError.ReadToEndAsync(Token);
        await promtool.WaitForExitAsync(Token);
        Assert.True(promtool.ExitCode == 0, errors);
    }
}
