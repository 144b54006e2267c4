using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Tests.Work;

public sealed class WorkClientTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Waiting_for_an_unchanged_task_takes_one_request()
    {
        await using var gateway = await FakeGateway.StartAsync();
        var (asked, over) = (new TaskCompletionSource(), new TaskCompletionSource());
        gateway.On("GET", "/api/v1/work/w", async (context, _) =>
        {
            var waits = context.Request.QueryString.HasValue;
            if (waits)
            {
                asked.SetResult();
                await over.Task;
            }
            await context.Response.WriteAsJsonAsync(
                Work(waits ? WorkPhase.Succeeded : WorkPhase.Running),
                ContractsJson.Options,
                Cancel
            );
        });
        var clock = new ManualClock();
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions
            {
                Endpoints = [gateway.Address],
                TimeProvider = clock,
                MaxRetries = 0,
            }
        );

        var watch = client.Work.WatchAsync("w", Cancel).ToListAsync(Cancel);
        await asked.Task;
        clock.Advance(TimeSpan.FromSeconds(15));
        over.SetResult();

        Assert.Equal([WorkPhase.Running, WorkPhase.Succeeded], (await watch).Select(w => w.Phase));
    }

    private static WorkSnapshot Work(WorkPhase phase) =>
        new()
        {
            Id = "w",
            Phase = phase,
            Revision = (long)phase,
            Spec = new WorkSpec { Kind = "sum", Document = "" },
        };
}
