using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using OrleansMl.Client.Tests;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cli.Tests.Work;

public sealed class WorkCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-cli-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(false, WorkPhase.Succeeded, 0, "is running, 1 MiB of 4 MiB (25%), 1,234 rows")]
    [InlineData(true, WorkPhase.Failed, 1, "has failed, 4 MiB of 4 MiB (100%), 1,234 rows")]
    public async Task A_submitted_task_is_followed_to_its_end_with_sizes_counts_and_percent(
        bool terminal,
        WorkPhase end,
        int code,
        string line
    )
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson("POST", "/api/v1/work/tidy", Work(WorkPhase.Queued, 0), 202);
        var calls = 0;
        gateway.On("GET", "/api/v1/work/w", (context, _) =>
            context.Response.WriteAsJsonAsync(
                calls++ == 0 ? Work(WorkPhase.Running, 1 << 20) : Work(end, 4 << 20),
                ContractsJson.Options,
                Cancel
            )
        );

        var run = await CliRun.Of(
            gateway,
            "rows: 3",
            terminal,
            Cancel,
            ["task", "create", "tidy", "-", "--follow", "--priority", "-5", "--keep-seconds", "90"]
        );

        Assert.Equal(code, run.Code);
        Assert.Contains(line, run.Out);
        Assert.True(terminal || run.Out.AsSpan().Count("has succeeded".AsSpan()) == 1, run.Out);
        Assert.Contains("tidy task, submitted by [red]ann at", run.Out);
        var requests = gateway.Requests.ToList();
        Assert.Equal("rows: 3", requests[0].Text);
        Assert.EndsWith("&priority=-5&keepSeconds=90&slots=1", requests[0].Query);
        Assert.Equal($"?seen={1 << 20}", requests[2].Query);
    }

    [Fact]
    public async Task Tasks_are_listed_by_phase_and_a_finished_task_cannot_be_cancelled()
    {
        await using var gateway = await FakeGateway.StartAsync();
        var summary = new WorkSummary
        {
            Id = "w",
            Kind = "import",
            Phase = WorkPhase.Running,
            Progress = new WorkProgress { Done = 12_000, Unit = "rows" },
        };
        gateway.OnJson(
            "GET",
            "/api/v1/work",
            new CatalogPage
            {
                Items =
                [
                    new CatalogItem
                    {
                        Key = "w",
                        Status = "running",
                        CreatedAt = default,
                        Summary = System.Text.Json.JsonSerializer.SerializeToElement(
                            summary,
                            ContractsJson.Options
                        ),
                    },
                ],
                Offset = 0,
                Limit = 50,
            }
        );
        gateway.OnJson("POST", "/api/v1/work/w/cancel", Work(WorkPhase.Succeeded, 1));

        var list = await CliRun.Of(
            gateway,
            "task",
            "list",
            "--status",
            "running",
            "--status",
            "queued"
        );
        var cancel = await CliRun.Of(gateway, "task", "cancel", "w");

        Assert.Matches(@"w +import +running +12,000 rows", list.Out);
        Assert.StartsWith("?status=Running%2CQueued", gateway.Requests.First().Query);
        Assert.Equal(4, cancel.Code);
    }

    [Fact]
    public async Task A_file_is_fetched_whole()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.On("GET", "/api/v1/work/w/files/a%20b.txt", (context, _) =>
        {
            context.Response.Headers.ETag =
                $"\"{Convert.ToHexStringLower(SHA256.HashData("42"u8))}\"";
            return context.Response.WriteAsync("42", Cancel);
        });
        var target = Path.Combine(_folder, "sum.txt");

        var run = await CliRun.Of(gateway, "task", "download", "w", "a b.txt", target);

        Assert.Equal(("", $"{target}: 2 B\n"), (run.Error, run.Out));
        Assert.Equal("42", await File.ReadAllTextAsync(target, Cancel));
    }

    [Fact]
    public async Task A_flow_run_shows_its_steps_and_whether_it_promoted_the_model()
    {
        await using var gateway = await FakeGateway.StartAsync();
        const string Result = """
            {"flow":"f","revision":1,"cause":"by hand","steps":[
              {"name":"train","phase":"succeeded","result":{"version":"m@2","promoted":false}},
              {"name":"same","phase":"succeeded","reason":"the version already has the alias",
               "result":{"model":"m@2","alias":"next","isPromoted":true,"hadAlias":true}},
              {"name":"champion","phase":"succeeded","reason":"a tie",
               "result":{"model":"m@2","alias":"champion","isPromoted":false}}]}
            """;
        var work = Work(WorkPhase.Succeeded, 0);
        gateway.OnJson(
            "GET",
            "/api/v1/work/w",
            work with
            {
                Spec = work.Spec with { Kind = "flow" },
                Result = Result,
            }
        );

        var run = await CliRun.Of(gateway, "task", "show", "w");

        Assert.Contains("train: succeeded: trained m@2\n", run.Out);
        Assert.Contains("same: succeeded: 'next' stays at m@2", run.Out);
        Assert.Contains("champion: succeeded: m@2 was not promoted to 'champion': a tie", run.Out);
    }

    private static WorkSnapshot Work(WorkPhase phase, long done) =>
        new()
        {
            Id = "w",
            Phase = phase,
            Revision = done,
            Progress = new WorkProgress
            {
                Done = done,
                Total = 4 << 20,
                Unit = "bytes",
                Counts = new Dictionary<string, long> { ["rows"] = 1_234 },
            },
            Spec = new WorkSpec
            {
                Kind = "tidy",
                Document = "rows: 3",
                SubmittedBy = "[red]ann",
            },
        };
}
