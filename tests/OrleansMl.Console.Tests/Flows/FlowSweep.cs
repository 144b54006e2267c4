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

    [Fact]
    public async Task A_failed_step_is_red_and_links_to_its_log_and_to_a_retry()
    {
        var run = Site.Own.Values["flowRun"];

        var page = await Site.Viewer.OpenAsync($"flows/shop.flow?run={run}");

        Assert.Equal(
            ["good", "bad"],
            page.QuerySelectorAll("figure g").Select(step => step.ClassName)
        );
        Assert.Equal(
            $"work/{run}/resume",
            page.QuerySelector("button[form=retry]")!.GetAttribute("formaction")
        );
        var log = await Site.Viewer.OpenAsync(
            page.QuerySelector("a[href$='#output']")!.GetAttribute("href")!
        );
        Assert.Contains(Site.Own.Marker("error"), log.Words());
    }

    static async Task ISweptArea.SeedAsync(SweepProject project)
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
