using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;

namespace OrleansMl.Console.Tests.Flows;

public sealed class FlowSweep(SweepSite site, Browser browser)
    : PageSweep<FlowSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("flows"),
            new("flows/{p}.flow", "error"),
            new("flows/{p}.flow?run={flowRun}", "error"),
        ];

    public static async Task SeedAsync(SweepProject project)
    {
        var name = $"{project}.flow";
        await project.Client.Flows.SetAsync(
            name,
            $$"""
            schedule: { cron: "0 3 29 2 *" }
            steps:
              first: { do: {{EchoWork.Kind}}, with: { text: {{project.Quoted("result")}} } }
              second: { do: {{EchoWork.Kind}}, with: { text: {{project.Quoted(
                "error"
            )}}, fail: true }, after: [first] }
            """,
            cancellationToken: project.Token
        );

        var run = await project.Client.Flows.RunAsync(name, cancellationToken: project.Token);
        project.Values["flowRun"] = run.Job!;
        await project.WaitForTaskAsync(run.Job!);
    }
}
