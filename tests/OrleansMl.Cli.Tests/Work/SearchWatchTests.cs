using Microsoft.AspNetCore.Http;
using OrleansMl.Client.Tests;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Cli.Tests.Work;

public sealed class SearchWatchTests
{
    [Fact]
    public async Task Watching_shows_the_prepared_rows_and_an_interrupt_leaves_the_search_running()
    {
        await using var gateway = await FakeGateway.StartAsync();
        using var interrupt = new CancellationTokenSource();
        var search = new WorkSnapshot
        {
            Id = "s",
            Phase = WorkPhase.Running,
            Spec = new WorkSpec { Kind = "search", Document = "" },
            Progress = new WorkProgress
            {
                Done = 512,
                Total = 600,
                Unit = ProgressText.PreparedRows,
            },
        };
        var calls = 0;
        gateway.On("GET", "/api/v1/work/s", (context, _) =>
            calls++ == 0
                ? context.Response.WriteAsJsonAsync(
                    search,
                    ContractsJson.Options,
                    context.RequestAborted
                )
                : interrupt.CancelAsync()
        );

        var run = await CliRun.Of(gateway, "", false, interrupt.Token, "search", "watch", "s");

        Assert.Equal((130, "search s: 512 of 600 rows prepared (85%)\n"), (run.Code, run.Out));
        Assert.All(gateway.Requests, request => Assert.Equal("GET", request.Method));
    }
}
