using OrleansMl.Client.Federated;
using OrleansMl.Client.Models;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Cluster.Tests.Federated;

/// <summary>Devices that share a network's body and keep a head each (FedPer), over HTTP and several silos.</summary>
[Trait("category", "cluster")]
public sealed class PersonalWeightsTests(ClusterFixture cluster)
{
    private const string Job = "personal-heads";
    private const string Head = "heads.side.0.bias";
    private const string Body = "combiner.0.bias";
    private const int Devices = 3;
    private const int Rounds = 3;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_device_keeps_its_own_head_while_all_train_the_body_together()
    {
        var start = await ReadAsync(ClusterFixture.Model, cluster.UndisturbedVersion);
        var sessions = new List<DeviceSession>();
        for (var device = 0; device < Devices; device++)
            sessions.Add(
                await cluster.Client.Federated.OpenDeviceAsync(
                    new DeviceSessionOptions
                    {
                        Job = Job,
                        Labels = new Dictionary<string, string> { ["fleet"] = Job },
                        LongPollTimeout = TimeSpan.FromSeconds(5),
                    },
                    Token
                )
            );
        await cluster.Client.Federated.SubmitAsync(
            $$"""
            name: {{Job}}
            model: { start: {{ClusterFixture.Model}}@{{cluster.UndisturbedVersion}}, register_as: {{Job}}, personal: ["heads.*"] }
            cohort: { labels: { fleet: [{{Job}}] }, selection: sample, size: {{Devices}}, quorum: {{Devices}} }
            strategy: { type: fedavg }
            secure: { enabled: false }
            stop: { rounds: {{Rounds}} }
            """,
            Token
        );

        var heads = await Task.WhenAll(sessions.Select(TakePartAsync));

        for (var device = 0; device < Devices; device++)
        {
            var expected = start.Get(Head).AsSingles()[0];
            Assert.Equal(Rounds, heads[device].Count);
            foreach (var found in heads[device])
            {
                Assert.Equal(expected, found);
                expected += device + 1;
            }
        }
        var version = (await EndAsync()).Version!.Value;
        var last = await ReadAsync(version.Name, version.Version);
        Assert.Equal(start.Get(Head).AsSingles(), last.Get(Head).AsSingles());
        // Each device moved it by a half in each round.
        Assert.Equal(
            start.Get(Body).AsSingles()[0] + (0.5f * Rounds),
            last.Get(Body).AsSingles()[0],
            1e-5f
        );
    }

    /// <summary>The head's first value as a device found it in each round.</summary>
    private static async Task<List<float>> TakePartAsync(DeviceSession session, int device)
    {
        var found = new List<float>();
        for (var counted = 0; counted < Rounds; )
        {
            var outcome = await session.TakePartAsync(
                (task, _) =>
                {
                    found.Add(task.Weights[Head][0]);
                    task.Weights[Head][0] += device + 1;
                    task.Weights[Body][0] += 0.5f;
                    return Task.FromResult(new LocalUpdate { Examples = 10, Steps = 1 });
                },
                Token
            );
            if (outcome.Accepted)
                counted++;
        }
        return found;
    }

    private async Task<FederatedJobSnapshot> EndAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await timer.WaitForNextTickAsync(Token))
            if (await cluster.Client.Federated.GetAsync(Job, Token) is { EndedAt: not null } ended)
                return ended;
        throw new InvalidOperationException("The timer ended.");
    }

    private async Task<SafetensorsFile> ReadAsync(string model, int version)
    {
        var path = Path.Combine(cluster.Script.Folder, $"{Job}-{model}.safetensors");
        await cluster.Client.Models.DownloadAsync(
            model,
            $"{version}",
            ModelFile.Weights,
            path,
            Token
        );
        return SafetensorsFile.Read(path);
    }
}
