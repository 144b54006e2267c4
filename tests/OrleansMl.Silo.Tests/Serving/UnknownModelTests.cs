using System.Text;
using Microsoft.Extensions.DependencyInjection;

namespace OrleansMl.Silo.Tests.Serving;

/// <summary>Runs in isolation, because it measures the process's memory.</summary>
[Collection(nameof(UnknownModelTests))]
[CollectionDefinition(nameof(UnknownModelTests), DisableParallelization = true)]
public sealed class UnknownModelTests(HostileSilo hostile) : IClassFixture<HostileSilo>
{
    private const string Right =
        """{"inputs":[{"name":"x","datatype":"FP32","shape":[1],"data":[1.5]}]}""";

    [Fact]
    public async Task Unknown_model_names_do_not_stay_in_memory()
    {
        var growth = new long[3];
        var before = await MemoryAsync();
        for (var round = 0; round < growth.Length; round++)
        {
            for (var i = 0; i < 1000; i++)
            {
                using var request = new InnerRequest(
                    "POST",
                    $"/v2/models/nobody-{round}-{i}/infer",
                    [KeyValuePair.Create("Content-Type", "application/json")],
                    Encoding.UTF8.GetBytes(Right),
                    isHttp2: false
                );
                await hostile.Silo.Server.RunAsync(request.All);
                await request.EndAsync();
                Assert.Equal(404, request.StatusCode);
            }

            var memory = await MemoryAsync();
            growth[round] = memory - before;
            before = memory;
        }

        // A leak grows in every round. Pools, and whatever earlier tests left running, grow only now and then.
        Assert.True(
            growth.Order().ElementAt(growth.Length / 2) < 1 << 20,
            $"Memory grew by these bytes per 1,000 names: {string.Join(", ", growth)}"
        );
    }

    /// <summary>Returns the memory in use once the activations for the unknown names, which linger briefly, have ended.</summary>
    private async Task<long> MemoryAsync()
    {
        var management = hostile
            .Silo.Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IManagementGrain>(0);
        var cancellationToken = TestContext.Current.CancellationToken;
        for (
            var poll = 0;
            await management.GetTotalActivationCount(cancellationToken) > 100;
            poll++
        )
        {
            Assert.True(poll < 600, "The activations for unknown model names did not end.");
            await Task.Delay(
                TimeSpan.FromMilliseconds(100),
                TimeProvider.System,
                cancellationToken
            );
        }

        GC.Collect();
        GC.WaitForPendingFinalizers();
        return GC.GetTotalMemory(forceFullCollection: true);
    }
}
