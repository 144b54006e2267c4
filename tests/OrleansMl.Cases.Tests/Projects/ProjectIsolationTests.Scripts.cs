using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client.Grains;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cases.Tests.Projects;

public sealed partial class ProjectIsolationTests
{
    [Fact]
    public async Task A_script_that_is_submitted_as_text_by_grain_call_runs()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/python3"), "needs /usr/bin/python3");
        using var host = await silo.ConnectAsync(silo.Lab);
        var task = host
            .Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IWorkGrain>("lab.script");
        var document = JsonSerializer.Serialize(
            new
            {
                entry = "double.py",
                source = "import sys\nprint(2 * int(sys.argv[2]))",
                parameters = new { number = 21 },
            }
        );

        await task.SubmitAsync(new WorkSpec { Kind = "script", Document = document }, Token);
        var ended = await task.WaitForEndAsync(Token);

        Assert.True(ended.Phase is WorkPhase.Succeeded, ended.Error);
        var log = await silo.Lab.SucceedAsync("GET work/lab.script/logs");
        Assert.Equal("42\n", log.GetProperty("text").GetString());
        await host.StopAsync(Token);
    }
}
