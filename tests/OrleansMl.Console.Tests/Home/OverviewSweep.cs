using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client.Models;
using OrleansMl.Console.Home;
using OrleansMl.Console.Home.Attention;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Tests.Home;

/// <summary>The overview and the pages of tasks, with a failed task, rejected data, a declined promotion and a pending approval.</summary>
public sealed class OverviewSweep(SweepSite site, Browser browser)
    : PageSweep<OverviewSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("", "entry", "failure"),
            new("work?kind=echo&q={p}.broken", "entry", "failure") { IsFilter = true },
            new("work/{p}.broken", "entry", "failure"),
            new("work/{p}.check"),
            new("work/{p}.broken/cancel", "entry"),
            new("work/{p}.broken/resume", "entry"),
        ];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var (client, token) = (project.Client, project.Token);
        await RunAsync(
            project,
            EchoWork.Kind,
            "broken",
            $"{{ entry: {project.Quoted("entry")}, text: {project.Quoted("failure")}, fail: true }}"
        );
        await RunAsync(
            project,
            "promote",
            "promotion",
            $"{{ model: {project}.model@1, alias: strict, when: ['accuracy > 1'] }}"
        );

        var file = await project.WriteAsync("deliveries.csv", "weight\n1.5\n2.5\n99.5\n");
        await client.Datasets.ImportAsync(
            $"{project}.deliveries",
            [file],
            cancellationToken: token
        );
        await RunAsync(
            project,
            "validate",
            "check",
            $"{{ dataset: {project}.deliveries, mark: true, expect: {{ columns: {{ weight: {{ max: 30, strict: true }} }} }} }}"
        );

        var (model, onnx) = ($"{project}.reviewed", await project.WriteAsync("reviewed.onnx", ""));
        File.Delete(onnx);
        await client.Models.DownloadAsync($"{project}.model", "1", ModelFile.Onnx, onnx, token);
        await client.Models.ImportAsync(model, onnx, cancellationToken: token);
        await client.Models.SetReviewAsync(model, new ReviewRules { IsRequired = true }, token);
        await client.Models.ProposeAsync(model, "1", cancellationToken: token);

        // The overview reuses its search for a moment.
        var attention = project.Services.GetRequiredService<AttentionReader>();
        string[] seeded = [$"{project}.broken", $"{project}.deliveries", model];
        await UntilAsync(async () =>
            !seeded
                .Except(
                    (await attention.ReadAsync(Caller.Local, token)).Select(concern =>
                        concern.Resource
                    )
                )
                .Any()
        );
    }

    [Theory]
    [InlineData("work/shop.broken", "Failed", "failed.")]
    [InlineData("datasets/shop.deliveries/validation?version=1", "Blocked", "shop.deliveries@1")]
    [InlineData("models/shop.reviewed#proposals", "Review", "shop.reviewed@1 awaits approval.")]
    public async Task What_needs_attention_is_a_sentence_with_a_link(
        string href,
        string label,
        string text
    )
    {
        using var page = await ReadAsync(Site.Viewer, "");

        var link = page.QuerySelector($"#attention a[href='{href}']")!;
        Assert.Contains(text, link.TextContent);
        Assert.Equal(label, link.Closest("li")!.QuerySelector(".pill")!.TextContent);
    }

    [Theory]
    [InlineData(
        "validate",
        "check",
        "Validate shop.deliveries@1",
        "data rejected",
        "bad",
        "weight"
    )]
    [InlineData("promote", "promotion", "Promote shop.model@1", "not promoted", "warn", "accuracy")]
    public async Task A_task_with_a_negative_result_is_named_and_not_green(
        string kind,
        string id,
        string title,
        string state,
        string color,
        string reason
    )
    {
        var link = $"a[href='work/shop.{id}']";
        using var list = await WaitForAsync(Site.Viewer, $"work?kind={kind}&phase=rejected", page =>
            page.QuerySelector(link) is not null
        );
        using var succeeded = await ReadAsync(Site.Viewer, $"work?kind={kind}&phase=succeeded");
        using var task = await ReadAsync(Site.Viewer, $"work/shop.{id}");

        Assert.Equal(title, list.QuerySelector(link)!.TextContent);
        Assert.Equal(
            state,
            list.QuerySelector(link)!.Closest("tr")!.QuerySelector($".pill.{color}")!.TextContent
        );
        Assert.Null(succeeded.QuerySelector(link));
        Assert.Equal(title, task.QuerySelector("h1")!.TextContent);
        Assert.Contains(reason, task.QuerySelector($"main .notice.{color}")!.TextContent);
    }

    [Fact]
    public async Task A_failed_task_is_retried_from_the_overview_and_leaves_it_when_a_later_one_succeeds()
    {
        const string Retry = "#attention button[formaction='work/shop.flaky/resume']";
        await RunAsync(
            Site.Own,
            EchoWork.Kind,
            "flaky",
            "{ entry: flaky.py, text: no, fail: true }"
        );
        using var overview = await WaitForAsync(Site.Viewer, "", page =>
            page.QuerySelector(Retry) is not null
        );

        var fields = overview.QuerySelectorAll<IHtmlInputElement>("form#retry input");
        using var form = new FormUrlEncodedContent(
            fields.ToDictionary(input => input.Name!, input => input.Value)
        );
        using var response = await Site.Viewer.PostAsync("work/shop.flaky/resume", form, Token);
        Assert.Equal(2, (await Site.Own.WaitForTaskAsync("shop.flaky")).Attempt);

        using var task = await ReadAsync(Site.Viewer, "work/shop.flaky");
        Assert.Contains("Attempt 2 ended", task.QuerySelector("#output")!.TextContent);

        // A retry also hides the task for a moment, so the test waits until it is listed again.
        (
            await WaitForAsync(Site.Viewer, "", page => page.QuerySelector(Retry) is not null)
        ).Dispose();
        await RunAsync(Site.Own, EchoWork.Kind, "fixed", "{ entry: flaky.py, text: fine }");
        (await WaitForAsync(Site.Viewer, "", page => page.QuerySelector(Retry) is null)).Dispose();
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("shop.model", false)]
    public async Task A_reader_cannot_retry_and_a_key_of_one_model_sees_no_other_problems(
        string? model,
        bool seesTask
    )
    {
        var key = await Site.Own.Client.Keys.CreateAsync(
            new ApiKeyRequest
            {
                Name = $"overview-reader-{seesTask}".ToLowerInvariant(),
                Roles = [],
                ProjectRoles = new Dictionary<string, IReadOnlyList<AccessRole>>
                {
                    ["shop"] = [AccessRole.Reader],
                },
                Models = model is null ? null : [model],
            },
            Token
        );

        using var page = await ReadAsync(await Site.SignInAsync(key.Secret!), "");

        Assert.NotNull(page.QuerySelector("#silos"));
        Assert.Null(page.QuerySelector("button[form='retry']"));
        Assert.Equal(seesTask, page.QuerySelector("a[href='work/shop.broken#output']") is not null);
        Assert.Equal(seesTask, page.Shows("shop.reviewed"));
    }

    [Fact]
    public async Task A_failed_flow_leads_to_the_log_of_its_step()
    {
        await Site.PrepareAsync<Flows.FlowSweep>();
        var run = $"work/{Site.Own.Values["flowRun"]}";
        using var overview = await WaitForAsync(Site.Viewer, "", page =>
            page.QuerySelector($"#attention button[formaction='{run}/resume']") is not null
        );

        using var log = await ReadAsync(Site.Viewer, run);
        using var step = await ReadAsync(
            Site.Viewer,
            log.QuerySelector("#output a")!.GetAttribute("href")!
        );

        Assert.Contains(Site.Own.Marker("error"), step.QuerySelector("#output")!.TextContent);
    }

    [Fact]
    public void Lost_silos_broken_slots_and_full_disks_need_attention()
    {
        var silo = new SiloSnapshot
        {
            Name = "a",
            Address = "",
            Status = "Active",
        };
        SlotRow[] slots =
        [
            new("cuda:0", IsBusy: false, Href: null, "the device failed", IsDraining: false),
        ];

        Assert.Empty(Describe(new(silo, [], WithDisk(0.89))));
        Assert.Empty(Describe(new(silo with { Status = "Left" }, slots, WithDisk(0.95))));
        Assert.Equal(
            ["Silo a stopped responding and was declared dead."],
            Describe(new(silo with { Status = "Dead" }, [], null))
        );
        Assert.Equal(
            [
                "Silo a cannot run tasks in these compute slots: cuda:0.",
                "The disk of silo a is 95% full.",
            ],
            Describe(new(silo, slots, WithDisk(0.95)))
        );

        static string[] Describe(SiloRow row) =>
            [.. SiloConcerns.Of(row, "").Select(concern => concern.Text)];

        static MetricHistory WithDisk(double used) =>
            new()
            {
                Scope = HistoryScope.Silo,
                Name = "a",
                Range = HistoryRange.Hour,
                From = default,
                StepSeconds = 60,
                Steps = 1,
                Series =
                [
                    new()
                    {
                        Metric = HistoryMetrics.Disk,
                        Unit = HistoryUnit.Fraction,
                        Values = [used],
                    },
                ],
            };
    }

    private static async Task<WorkSnapshot> RunAsync(
        SweepProject project,
        string kind,
        string id,
        string document
    )
    {
        await project.Client.Work.SubmitAsync(
            kind,
            document,
            $"{project}.{id}",
            cancellationToken: project.Token
        );
        return await project.WaitForTaskAsync($"{project}.{id}");
    }

    private static async Task<IHtmlDocument> ReadAsync(HttpClient viewer, string path) =>
        PageMarkup.Parse(await viewer.GetStringAsync(path, Token));

    private static async Task<IHtmlDocument> WaitForAsync(
        HttpClient viewer,
        string path,
        Func<IHtmlDocument, bool> isReady
    )
    {
        IHtmlDocument? page = null;
        await UntilAsync(async () => isReady(page = await ReadAsync(viewer, path)));
        return page!;
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!await condition())
        {
            Assert.True(
                TimeProvider.System.GetElapsedTime(started).TotalMilliseconds < Browser.Patience,
                "The expected content never appeared."
            );
            await Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System, Token);
        }
    }
}
