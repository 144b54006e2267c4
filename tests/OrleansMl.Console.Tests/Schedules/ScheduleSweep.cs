using System.Net;
using OrleansMl.Console.Schedules;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Console.Tests.Schedules;

public sealed class ScheduleSweep(SweepSite site, Browser browser)
    : PageSweep<ScheduleSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("schedules", "renamed"),
            new("schedules/{p}.nightly", "renamed"),
            new("jobs/{scoringJob}"),
        ];

    // The first run succeeds. Then the dataset loses the model's inputs, so the second cannot start.
    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var name = $"{project}.nightly";
        await ImportAsync("x,y\n1.5,2.5\n3.5,4.5\n5.5,\n");
        await project.PutAsync($"schedules/{name}", Definition(project, "inbox"));
        var job = (await project.Client.Schedules.RunAsync(name, cancellationToken: Token)).Job!;
        await project.Client.Jobs.WatchAsync(job, Token).LastAsync(Token);
        project.Values["scoringJob"] = job;

        await ImportAsync($"{project.Csv("renamed")},z\n1,2\n");
        await project.Client.Schedules.RunAsync(name, cancellationToken: Token);

        async Task ImportAsync(string csv) =>
            await project.Client.Datasets.ImportAsync(
                $"{project}.inbox",
                [await project.WriteAsync("inbox.csv", csv)],
                cancellationToken: Token
            );
    }

    [Fact]
    public async Task A_schedule_shows_each_runs_outcome_and_a_failure_needs_attention()
    {
        var schedule = await Site.Viewer.OpenAsync("schedules/shop.nightly");
        var job = await Site.Viewer.OpenAsync(
            schedule.QuerySelector("a[href^='jobs/']")!.GetAttribute("href")!
        );

        Assert.Equal(
            [("failed to start", "pill bad"), ("succeeded", "pill good")],
            schedule
                .QuerySelectorAll("tbody .pill")
                .Select(pill => (pill.TextContent, pill.ClassName))
        );
        Assert.Contains("Rows processed 3 of 3", job.Words());
        Assert.Contains("'y'", job.QuerySelector(".log")!.Words());
        Assert.Contains(
            new("bad", "The last run of schedule shop.nightly failed.", "schedules/shop.nightly"),
            await Site.Own.ReadProblemsAsync()
        );
    }

    [Fact]
    public void A_firing_whose_job_failed_has_failed()
    {
        var firing = new ScheduleFiring
        {
            Due = default,
            Outcome = FiringOutcome.Started,
            Job = "j",
        };
        var job = new InferenceJobSummary
        {
            Id = "j",
            Model = new("m", 1),
            Phase = InferenceJobPhase.Failed,
            Error = "No space.",
        };

        Assert.True(new FiringStatus(firing, job) is { HasFailed: true, Error: "No space." });
    }

    [Fact]
    public async Task A_trainer_pauses_resumes_and_runs_a_schedule_once_per_click_and_a_reader_cannot()
    {
        await Site.Own.PutAsync("schedules/shop.weekly", Definition(Site.Own, "rows"));
        var reader = await Site.SignInAsync(
            (await Site.Own.CreateKeyAsync("schedule-reader", AccessRole.Reader)).Secret!
        );
        var page = await Site.Viewer.OpenAsync("schedules/shop.weekly");
        Assert.Empty((await reader.OpenAsync("schedules/shop.weekly")).QuerySelectorAll("form"));
        await reader.SubmitAsync(page, "/pause", status: HttpStatusCode.Forbidden);

        page = await Site.Viewer.SubmitAsync(page, "/pause");
        Assert.Contains(
            "never paused",
            (await Site.Viewer.OpenAsync("schedules?q=weekly")).RowWith("shop.weekly")
        );
        page = await Site.Viewer.SubmitAsync(page, "/resume");
        await Site.Viewer.SubmitAsync(page, "/run");
        await Site.Viewer.SubmitAsync(page, "/run");

        var schedule = await Site.Own.Client.Schedules.GetAsync("shop.weekly", Token);
        Assert.False(schedule.Spec.Paused);
        await Site
            .Own.Client.Jobs.WatchAsync(Assert.Single(schedule.Firings).Job!, Token)
            .LastAsync(Token);
    }

    [Fact]
    public async Task A_flow_is_listed_only_if_it_has_a_schedule_even_while_it_is_paused()
    {
        const string steps = "steps: { a: { do: echo, with: { text: a } } }";
        await Site.Own.PutAsync("flows/shop.listed-manual", steps);
        await Site.Own.PutAsync(
            "flows/shop.listed-timed",
            $"schedule: {{ cron: '0 3 29 2 *' }}\n{steps}"
        );
        await Site.Viewer.SubmitAsync(
            await Site.Viewer.OpenAsync("flows/shop.listed-timed"),
            "/pause"
        );

        var row = Assert.Single(
            (await Site.Viewer.OpenAsync("schedules?q=listed")).QuerySelectorAll("tbody tr")
        );

        Assert.StartsWith("shop.listed-timed Flow never paused 0 3 29 2 * UTC", row.Words());
    }

    private static string Definition(SweepProject project, string dataset) =>
        $$"""
            cron: "0 3 29 2 *"
            batch: { model: {{project}}.model@1, dataset: {{project}}.{{dataset}}@latest }
            """;
}
