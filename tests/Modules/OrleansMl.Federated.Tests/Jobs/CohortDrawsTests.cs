using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Stores;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class CohortDrawsTests
{
    private static readonly byte[] Key = new byte[32];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Poisson_sampling_keeps_its_rate_when_half_of_the_devices_are_excluded(
        bool byBudget
    )
    {
        var devices = new MemoryDeviceRegistry(new FaultPlan(), TimeProvider.System);
        await devices.RegisterManyAsync(
            [.. Enumerable.Range(1, 200).Select(i => (ReadOnlyMemory<byte>)new[] { (byte)i })],
            new Dictionary<string, string>(),
            Token
        );
        long[] excluded = [.. Enumerable.Range(1, 100).Select(i => (long)i)];
        long[] resting = byBudget ? [] : excluded;
        devices.Count(excluded, privacyRho: 100);
        var job = JobWorld.Spec("phones") with
        {
            Cohort = new CohortSpec { Selection = CohortSelection.Poisson, Rate = 0.2 },
            Privacy = new PrivacySpec
            {
                Type = PrivacyKind.Central,
                Epsilon = 8,
                Noise = 2,
                DeviceEpsilon = byBudget ? 8 : 0,
            },
        };
        var draws = new CohortDraws(devices, ProjectTable.Empty);

        var sizes = new List<int>();
        for (var seed = 1; seed <= 100; seed++)
        {
            var cohort = await draws.DrawAsync(job, Key, seed, resting, default, null, Token);
            Assert.Equal(100, cohort.Population);
            Assert.All(cohort.Members!, device => Assert.True(device > 100));
            sizes.Add(cohort.Members!.Count);
        }

        // A fifth of the 100 eligible devices. The standard error is 0.4.
        Assert.InRange(sizes.Average(), 18.5, 21.5);
    }

    [Fact]
    public async Task Poisson_sampling_includes_each_device_equally_often()
    {
        var folder = Directory.CreateTempSubdirectory("oml-cohorts-").FullName;
        try
        {
            var options = new StorageOptions();
            options.Database.ConnectionString = $"Data Source={Path.Combine(folder, "oml.db")}";
            options.Artifacts.Path = Path.Combine(folder, "artifacts");
            await using var storage = new ServiceCollection()
                .AddLogging()
                .AddOrleansMlStorage(options)
                .AddFederatedStores()
                .BuildServiceProvider();
            await storage.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token);
            var devices = storage.GetRequiredService<IDeviceRegistry>();
            for (byte device = 1; device <= 3; device++)
                await devices.RegisterAsync(
                    Enumerable.Repeat(device, 16).ToArray(),
                    new Dictionary<string, string>(),
                    Token
                );
            var job = JobWorld.Spec("phones") with
            {
                Cohort = new CohortSpec { Selection = CohortSelection.Poisson, Rate = 0.2 },
            };
            var draws = new CohortDraws(devices, ProjectTable.Empty);

            var sampled = new int[3];
            for (var seed = 1; seed <= 400; seed++)
                foreach (
                    var member in (
                        await draws.DrawAsync(job, Key, seed, [], default, null, Token)
                    ).Members!
                )
                    sampled[member - 1]++;

            // The expected count is 80, with a standard deviation of 8.
            Assert.All(sampled, count => Assert.InRange(count, 50, 110));

            // With central privacy, a new device counts at once, although the registry has cached its count.
            await devices.RegisterAsync(new byte[16], new Dictionary<string, string>(), Token);
            job = job with
            {
                Privacy = new PrivacySpec { Type = PrivacyKind.Central, Epsilon = 8 },
            };
            Assert.Equal(
                4,
                (await draws.DrawAsync(job, Key, 1, [], default, null, Token)).Population
            );
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
