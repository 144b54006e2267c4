using System.Text;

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
        var before = 0L;
        for (var round = 0; round < 3; round++)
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
            if (round == 0)
                before = memory;
            else
                Assert.InRange(memory, 0, before + (3 << 20));
        }
    }

    private static async Task<long> MemoryAsync()
    {
        var least = long.MaxValue;
        // Activations end shortly after the response.
        for (var i = 0; i < 5; i++)
        {
            await Task.Yield();
            GC.WaitForPendingFinalizers();
            least = Math.Min(least, GC.GetTotalMemory(forceFullCollection: true));
        }
        return least;
    }
}
