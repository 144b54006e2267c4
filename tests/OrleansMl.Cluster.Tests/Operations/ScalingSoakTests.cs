using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary>Scales a cluster of its own, with API keys, under load. <c>scripts/soak scaling</c> runs it.</summary>
[Trait("category", "cluster")]
public sealed class ScalingSoakTests : IAsyncLifetime
{
    private const string ApiKey = "scaling-soak-key-0123456789abcdef";
    private const int MaxSamples = 12;

    private static readonly TimeSpan SamplePeriod = TimeSpan.FromSeconds(10);

    // Like the preStop hook in the Kubernetes manifest: the load balancer drops a silo before it is stopped.
    private static readonly TimeSpan Deregistration = TimeSpan.FromSeconds(5);

    private readonly ClusterScript _script = new(
        Directory.CreateTempSubdirectory("oml-scaling-").FullName,
        $"--Silo:GatewayPort 0 --Silo:Roles gateway,serve --Telemetry:Prometheus true --Security:ApiKeys root:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(ApiKey)))} {Environment.GetEnvironmentVariable("OML_CLUSTER_ARGS")}"
    );

    private readonly HttpClient _http = new()
    {
        DefaultRequestHeaders = { Authorization = new("Bearer", ApiKey) },
    };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    [Fact(Explicit = true)]
    public async Task Scaling_from_one_silo_to_four_and_back_to_two_spreads_the_load_and_fails_no_request()
    {
        await _script.RunAsync("up", "--silos", "1", "--no-build");
        using var load = new ScalingLoad(_script, ApiKey);
        load.Add("silo-1");
        await load.PrepareAsync(Cancel);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var running = load.RunAsync(stop.Token);
        try
        {
            await ScaleAsync(load);
        }
        finally
        {
            await stop.CancelAsync();
            await running;
            Note($"Succeeded: {string.Join(", ", load.Successes)}. Failed: {load.Failures.Count}.");
            foreach (var failure in load.Failures.Take(50))
                Note(failure);
        }

        Assert.Empty(load.Failures);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        var logs = Directory.CreateDirectory(
            Path.Combine(ClusterScript.Root, "artifacts", "soak", "scaling")
        );
        foreach (var silo in new DirectoryInfo(_script.Folder).EnumerateDirectories("silo-*"))
            await File.WriteAllTextAsync(
                Path.Combine(logs.FullName, $"{silo.Name}.log"),
                _script.Log(silo.Name),
                CancellationToken.None
            );

        await _script.RunAsync("down", "--delete");
        Directory.Delete(_script.Folder, recursive: true);
    }

    private static void Note(string line) =>
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{TimeProvider.System.GetUtcNow():HH:mm:ss} {line}"
        );

    private async Task ScaleAsync(ScalingLoad load)
    {
        await WaitUntilSpreadAsync(load);
        foreach (var silo in new[] { "silo-2", "silo-3", "silo-4" })
        {
            await _script.RunAsync("start", silo);
            var loaded = await ReadCounterAsync(silo, "oml_predictor_loads_total");
            Note($"{silo} is ready, with {loaded} versions loaded before its first prediction.");
            Assert.True(loaded >= ScalingLoad.Models, $"{silo} was ready before it had warmed up.");
            load.Add(silo);
        }
        await WaitUntilSpreadAsync(load);

        // The first silo also hosts the grains that never move.
        foreach (var silo in new[] { "silo-4", "silo-1" })
        {
            load.Remove(silo);
            await Task.Delay(Deregistration, TimeProvider.System, Cancel);
            await _script.RunAsync("drain", silo);
            Note($"{silo} has left.");
        }
        await WaitUntilSpreadAsync(load);
    }

    /// <summary>Waits until every silo handles at least half of an even split of the calls to movable grains.</summary>
    private async Task WaitUntilSpreadAsync(ScalingLoad load)
    {
        var before = await Task.WhenAll(load.Ready.Select(CountGrainCallsAsync));
        for (var sample = 0; sample < MaxSamples; sample++)
        {
            await Task.Delay(SamplePeriod, TimeProvider.System, Cancel);
            var after = await Task.WhenAll(load.Ready.Select(CountGrainCallsAsync));
            var calls = after.Zip(before, (now, then) => now - then).ToList();
            Note($"Grain calls: {string.Join(", ", load.Ready.Zip(calls))}");
            if (calls.Min() > calls.Average() / 2)
                return;
            before = after;
        }
        Assert.Fail("The busy grains did not spread over the silos.");
    }

    private Task<double> CountGrainCallsAsync(string silo) =>
        ReadCounterAsync(silo, "oml_rebalancing_calls_total");

    private async Task<double> ReadCounterAsync(string silo, string name)
    {
        var metrics = await _http.GetStringAsync(new Uri(_script.Url(silo), "metrics"), Cancel);
        return metrics
            .Split('\n')
            .Where(line => line.StartsWith(name, StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }
}
