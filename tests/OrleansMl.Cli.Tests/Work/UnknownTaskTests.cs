using OrleansMl.Client.Tests;

namespace OrleansMl.Cli.Tests.Work;

public sealed class UnknownTaskTests
{
    [Fact]
    public async Task An_unknown_task_points_to_the_command_for_training_runs()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.On("POST", "/api/v1/work/b/cancel", (context, _) =>
            FakeGateway.Error(context, 404, "not_found", "Task 'b' was not found.")
        );

        var run = await CliRun.Of(gateway, "task", "cancel", "b");

        Assert.Equal(ExitCodes.NotFound, run.Code);
        Assert.Contains("use 'oml run cancel b'", run.Error);
    }
}
