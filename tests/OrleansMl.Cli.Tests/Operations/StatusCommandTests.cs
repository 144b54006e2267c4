using OrleansMl.Client.Tests;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cli.Tests.Operations;

public sealed class StatusCommandTests
{
    private static readonly ClusterStatus Status = new()
    {
        ClusterId = "oml",
        Version = "0.1.0",
        Silos =
        [
            new SiloSnapshot
            {
                Name = "silo-1",
                Address = "127.0.0.1:1",
                Status = "Active",
                Roles = ["gateway", "train"],
                MemoryBytes = 3L << 30,
            },
        ],
        Pool = new TrainingPoolSnapshot
        {
            Slots =
            [
                new SlotSnapshot
                {
                    Slot = "silo-1/cpu:0",
                    Accelerator = "cpu",
                    Run = new TrainingRunId("r7"),
                    Attempt = 2,
                },
            ],
            Queue = [new TrainingRunId("r8")],
            QueueLimit = 1000,
        },
        Runs = new Dictionary<string, long> { ["running"] = 1, ["queued"] = 1 },
        Datasets = 4,
        Models = 2,
        ModelVersions = 9,
    };

    [Fact]
    public async Task Plain_output_has_no_borders_and_no_colors()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson("GET", "/api/v1/status", Status);

        var run = await CliRun.Of(gateway, "status");

        Assert.Equal(0, run.Code);
        Assert.Contains("silo-1/cpu:0", run.Out);
        Assert.Contains("3 GiB", run.Out);
        Assert.Contains(
            "queue 1 of 1000; runs: 1 running, 1 queued; 4 datasets, 2 models, 9 versions",
            run.Out
        );
        Assert.DoesNotContain('\u001b', run.Out);
        Assert.DoesNotContain('│', run.Out);
    }

    [Fact]
    public async Task An_open_upgrade_is_reported_with_the_command_that_finishes_it()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson("GET", "/api/v1/status", Status with { Upgrading = true });
        gateway.OnJson("POST", "/api/v1/upgrade/finish", Status);

        var open = await CliRun.Of(gateway, "status");
        var finished = await CliRun.Of(gateway, "upgrade", "finish");

        Assert.Contains("oml upgrade finish", open.Out);
        Assert.Equal(0, finished.Code);
        Assert.Contains("is finished", finished.Out);
    }

    [Fact]
    public async Task A_slot_whose_run_is_hidden_is_not_shown_as_idle()
    {
        await using var gateway = await FakeGateway.StartAsync();
        var slots = Status.Pool.Slots.Select(slot => slot with { Run = null }).ToList();
        slots.Add(slots[0] with { Slot = "silo-1/cpu:1", Work = "r7.2.1" });
        gateway.OnJson(
            "GET",
            "/api/v1/status",
            Status with
            {
                Pool = Status.Pool with { Slots = slots },
            }
        );

        var run = await CliRun.Of(gateway, "status");

        Assert.Contains("in use", run.Out);
        Assert.Contains("r7.2.1", run.Out);
        Assert.DoesNotContain("idle", run.Out);
    }

    [Fact]
    public async Task A_terminal_gets_tables()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson("GET", "/api/v1/status", Status);

        var run = await CliRun.Of(
            gateway,
            "",
            terminal: true,
            TestContext.Current.CancellationToken,
            "status"
        );

        Assert.Contains('│', run.Out);
        Assert.Contains("silo-1", run.Out);
    }

    [Fact]
    public async Task JSON_output_is_the_gateways_response()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson("GET", "/api/v1/status", Status);

        var run = await CliRun.Of(gateway, "status", "--json");

        Assert.Equal("silo-1", run.Json.GetProperty("silos")[0].GetProperty("name").GetString());
        Assert.Equal(9, run.Json.GetProperty("modelVersions").GetInt64());
    }
}
