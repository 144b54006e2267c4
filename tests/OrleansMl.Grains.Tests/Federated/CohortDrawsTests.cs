using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Trust;
using OrleansMl.Services.Federated.Selection;
using OrleansMl.Testing.Federated;
using OrleansMl.Testing.Operations;

namespace OrleansMl.Grains.Tests.Federated;

public sealed class CohortDrawsTests
{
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
            var cohort = await draws.DrawAsync(job, seed, resting, Token);
            Assert.Equal(100, cohort.Population);
            Assert.All(cohort.Members!, device => Assert.True(device > 100));
            sizes.Add(cohort.Members!.Count);
        }

        // A fifth of the 100 eligible devices. The standard error is 0.4.
        Assert.InRange(sizes.Average(), 18.5, 21.5);
    }
}
