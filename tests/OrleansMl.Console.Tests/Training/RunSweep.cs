using System.Net;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using Microsoft.Playwright;
using OrleansMl.Client.Reports;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Training;

public sealed class RunSweep(SweepSite site, Browser browser)
    : PageSweep<RunSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("runs/{p}.run", "class", "config"),
            new("runs/{p}.diverged", "name", "column"),
            new("runs/{p}.diverged/cancel"),
            new("train"),
            new("train?dataset={p}.rows&target={hostileColumn}&except=side", "column"),
            new("search"),
        ];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        project.Values["hostileColumn"] = project.Hostile("column");
        var id = new TrainingRunId($"{project}.diverged");
        await project.Client.Runs.SubmitAsync(
            $$"""
            name: {{project.Quoted("name")}}
            model: {{project}}.diverged
            dataset: {{project}}.rows@1
            input_features: { except: [id] }
            output_features: [{ name: y, type: number }]
            combiner: { type: concat, hidden: [32, 32] }
            trainer: { epochs: 30, batch_size: 16, optimizer: { type: sgd, learning_rate: 10 } }
            compute: { max_attempts: 1 }
            """,
            id,
            project.Token
        );
        Assert.Equal(
            TrainingRunPhase.Failed,
            (await project.Client.Runs.WaitAsync(id, project.Token)).Phase
        );
    }

    [Fact]
    public async Task The_form_trains_the_yaml_that_it_shows_once_and_the_runs_page_has_the_plots_of_a_classifier()
    {
        using var preview = await OpenAsync(
            "train?dataset=shop.rows&target=side&except=y&rounds=12&model=shop.from-form"
        );
        var form = preview.QuerySelector("#train-start")!;

        var addresses = await Task.WhenAll(
            SubmitAsync(Site.Viewer, form),
            SubmitAsync(Site.Viewer, form)
        );

        var id = new TrainingRunId(Assert.Single(addresses.Distinct()).Segments[^1]);
        var run = await Site.Own.Client.Runs.WaitAsync(id, Token);
        Assert.Equal(
            preview.QuerySelector("#train-preview code")!.TextContent,
            $"oml train - <<'EOF'\n{run.Spec.Config}EOF"
        );
        Assert.Equal("shop.from-form@1", $"{run.Version}");

        await Site.Own.Client.Reports.ComputeAsync(
            new ReportRequest { Model = $"{run.Version}" },
            cancellationToken: Token
        );
        using var page = await OpenAsync($"runs/{id}");
        Assert.Equal(
            ["ROC curve", "Precision-recall curve", "Feature importance"],
            page.QuerySelectorAll(".plot h3").Select(title => title.TextContent)
        );
        Assert.NotEmpty(page.QuerySelectorAll(".confusion a"));
        var curves = Assert
            .Single(page.QuerySelectorAll("figure.chart"))
            .QuerySelectorAll("[data-points]");
        Assert.Equal(["12", "12"], curves.Select(curve => curve.GetAttribute("data-points")));
        Assert.Matches(
            @"trees\.num_iterations\s*12(?!\d)",
            page.QuerySelector(".run-settings")!.TextContent
        );
    }

    [Theory]
    [InlineData("target=side&leaves=1", "trees.num_leaves")]
    [InlineData("target=sides", "did you mean 'side'")]
    [InlineData("target=side&type=automl&budget=soon", "budget")]
    [InlineData("target=side&model=default-project", "default")]
    public async Task A_form_with_an_error_names_it_and_cannot_be_started(
        string query,
        string error
    )
    {
        using var page = await OpenAsync($"train?dataset=shop.rows&{query}");

        Assert.Contains(error, page.QuerySelector("#train-errors")!.TextContent);
        Assert.Null(page.QuerySelector("#train-start"));
    }

    [Fact]
    public async Task The_preview_follows_the_fields()
    {
        var tab = await Site.GetTabAsync(Browser, Site.Viewer);
        await tab.Page.GotoAsync($"{Site.Console}train?dataset=shop.rows");

        await tab.Page.GetByLabel("Column to predict").SelectOptionAsync("side");
        await tab.Page.GetByRole(AriaRole.Radio, new() { Name = "AutoML" }).CheckAsync();
        await tab.Page.GetByLabel("Time budget").FillAsync("90s");

        await Expect(tab.Page.GetByRole(AriaRole.Group, new() { Name = "equivalent command" }))
            .ToContainTextAsync("targets: [side] budget: 90s");
        await Expect(tab.Page.GetByRole(AriaRole.Button, new() { Name = "Start the search" }))
            .ToBeEnabledAsync();
        Assert.Contains("budget=90s", await tab.Page.EvaluateAsync<string>("location.search"));
    }

    [Fact]
    public async Task A_failed_run_shows_its_error_and_log_and_only_a_trainer_can_retry_it()
    {
        var (client, id) = (Site.Own.Client, new TrainingRunId("shop.diverged"));
        var failed = await client.Runs.WaitAsync(id, Token);
        var key = await client.Keys.CreateAsync(
            new ApiKeyRequest { Name = "run-reader", Roles = [AccessRole.Reader] },
            Token
        );
        var reader = await Site.SignInAsync(key.Secret!);
        using var page = await OpenAsync($"runs/{id}");
        var retry = page.QuerySelector("form[action$='/resume']")!;

        Assert.Equal(failed.Error, page.QuerySelector("[role=alert]")!.TextContent);
        Assert.NotNull(page.GetElementById("log"));
        var denial = await Assert.ThrowsAsync<HttpRequestException>(() =>
            SubmitAsync(reader, retry)
        );
        Assert.Equal(HttpStatusCode.Forbidden, denial.StatusCode);

        await SubmitAsync(Site.Viewer, retry);

        Assert.True((await client.Runs.WaitAsync(id, Token)).Attempt > failed.Attempt);
        Assert.Contains((await client.Keys.AuditAsync(cancellationToken: Token)).Items, record =>
            record
                is {
                    Action: "run.resume",
                    Subject: "run/shop.diverged",
                    Outcome: AuditOutcome.Done
                }
        );
    }

    private async Task<IHtmlDocument> OpenAsync(string path) =>
        PageMarkup.Parse(await Site.Viewer.GetStringAsync(path, Token));

    private static async Task<Uri> SubmitAsync(HttpClient http, IElement form)
    {
        using var fields = new FormUrlEncodedContent(
            form.QuerySelectorAll<IHtmlInputElement>("input")
                .ToDictionary(input => input.Name!, input => input.Value)
        );
        using var response = await http.PostAsync(form.GetAttribute("action"), fields, Token);
        return response.EnsureSuccessStatusCode().RequestMessage!.RequestUri!;
    }
}
