using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Grains.Tests.Work;
using OrleansMl.Silo.Tests.Operations;

namespace OrleansMl.Silo.Tests.Work;

/// <summary>Tests a custom task on a real silo process, including a crash.</summary>
public sealed class WorkProcessTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("oml-test-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_task_resumes_from_its_checkpoint_after_its_silo_was_killed_and_restarted()
    {
        long counted;
        using (var silo = await SiloProcess.StartCountingAsync(_directory))
        {
            using var client = Connect(silo);
            await client.Work.SubmitAsync(
                "count",
                "{ to: 40, pause: 0.1 }",
                "w",
                cancellationToken: Token
            );
            counted = (await SeeAsync(client, seen => seen.Progress?.Done >= 5)).Progress!.Done;
            await silo.KillAsync();
        }
        using var again = await SiloProcess.StartCountingAsync(_directory);
        using var second = Connect(again);
        var done = await SeeAsync(second, seen => seen.EndedAt is not null);

        Assert.Equal((WorkPhase.Succeeded, 2), (done.Phase, done.Attempt));
        Assert.Equal(AttemptOutcome.LeaseLost, done.Attempts[0].Outcome);
        var attempts = JsonSerializer
            .Deserialize<CountWork.Progress>(done.Result!, ContractsJson.Options)!
            .Attempts;
        Assert.Equal(40, attempts.Count);
        Assert.True(attempts.Count(attempt => attempt == 1) >= counted, done.Result);
        Assert.Equal(attempts.Order(), attempts);
        Assert.Equal(0, await again.StopAsync());
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static OrleansMlClient Connect(SiloProcess silo) =>
        new(new OrleansMlClientOptions { Endpoints = [silo.Url] });

    private static async Task<WorkSnapshot> SeeAsync(
        OrleansMlClient client,
        Func<WorkSnapshot, bool> wanted
    ) => await client.Work.WatchAsync("w", Token).FirstAsync(wanted, Token);
}
