using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using OrleansMl.Console.Tests.Experiments;
using OrleansMl.Console.Tests.Keys;
using OrleansMl.Console.Tests.Models;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Console.Tests.Topics;
using OrleansMl.Console.Tests.Training;
using OrleansMl.Contracts.Training;
using OrleansMl.Services.History;

namespace OrleansMl.Console.Tests.Home;

public sealed class TwentyQuestionsTests(SweepSite site, Browser browser)
{
    private const int MaxClicks = 2;
    private const string Duration = @"[\d.]+ (µs|ms|s)";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_operator_and_a_data_scientist_find_ten_answers_each_within_two_clicks_of_the_overview()
    {
        await SeedAsync();
        try
        {
            Question[] questions = [.. OperatorQuestions(), .. await DataScientistQuestionsAsync()];
            var page = (await site.GetTabAsync(browser, site.Viewer)).Page;
            await page.SetViewportSizeAsync(1400, 900);

            List<string> unanswered = [];
            foreach (var question in questions)
            {
                var (answer, clicks) = await AskAsync(page, question);
                if (
                    clicks > MaxClicks
                    || !Regex.IsMatch(answer, question.Answer, RegexOptions.NonBacktracking)
                )
                    unanswered.Add(
                        $"{question.Text} After {clicks} clicks, expected /{question.Answer}/ in: {answer}"
                    );
            }

            Assert.Equal(20, questions.Length);
            Assert.True(unanswered.Count == 0, string.Join('\n', unanswered));
        }
        finally
        {
            await site.Own.Client.Work.CancelAsync("shop.oversized", Token);
        }
    }

    private static Question[] OperatorQuestions() =>
        [
            new(
                "Is every silo up, and how full are its memory and disk?",
                "#silos",
                @"silo-1 active .*Memory \d+% .*Disk \d+% [\d.]+ \w+ free"
            ),
            new(
                "How many requests and errors did a model have today, and how fast was it?",
                Row("#serving", "models/shop.monitored"),
                $@" [1-9]\d* \d+( \(\S+\))? {Duration} {Duration}",
                "#serving a[href$='range=day']"
            ),
            new(
                "Which model has an alert, and why?",
                Concern("models/shop.monitored#alerts"),
                @"shop\.monitored has .*'x' is missing in"
            ),
            new(
                "What is waiting, and why?",
                "#workload li:has(a[href='work/shop.oversized'])",
                "waiting Echo oversized.py .*needs 200 slots"
            ),
            new(
                "What does the log of the failed task say?",
                "#output",
                "Attempt 1 ended .*shop:failure",
                "#attention a[href='work/shop.broken#output']"
            ),
            new(
                "How far behind are a topic's consumers?",
                Row("main", "topics/shop.clicks"),
                "failing billing 29 1 30 ",
                Menu("topics")
            ),
            new(
                "What awaits my approval?",
                Concern("models/shop.reviewed#proposals"),
                @"shop\.reviewed@1 awaits approval"
            ),
            new(
                "How much does the project store?",
                "main",
                @"Storage.{0,40}?[1-9][\d.]* [KM]iB",
                "#usage a[href='projects/shop']"
            ),
            new(
                "What may the mobile app's key do?",
                "main tr:has-text('shop.mobile')",
                "shop:predictor .*1,000 requests today",
                Menu("keys")
            ),
            new(
                "Who moved a model's alias?",
                "main tbody tr:has-text('model.alias')",
                @"root .*model/shop\.monitored done",
                Menu("audit")
            )
            {
                Filter = ("#subject", "model/shop.monitored"),
            },
        ];

    private async Task<Question[]> DataScientistQuestionsAsync()
    {
        var client = site.Own.Client;
        var version = await client.Models.GetVersionAsync("shop.monitored", "1", Token);
        var accuracy = version.Evaluations.Single(each => each.Split == "test").Metrics["accuracy"];
        var failed = await client.Runs.WaitAsync(new TrainingRunId("shop.diverged"), Token);
        var logged = $"experiments/runs/{site.Own.Values["small"]}";

        return
        [
            new(
                "How large is my dataset?",
                Row("main", "datasets/shop.rows"),
                @"^shop\.rows 200 5 ",
                Menu("datasets")
            ),
            new(
                "How is a column distributed?",
                "article:has(h2 :text-is('id'), h2:text-is('id'))",
                @"min 0 mean 99\.5 std dev 57\.73\d* max 199",
                Menu("datasets"),
                Link("datasets/shop.rows")
            ),
            new(
                "Why was the new data blocked?",
                "main",
                "'weight'.* 30",
                "#attention a[href^='datasets/shop.deliveries/validation']"
            ),
            new(
                "How good is my model?",
                Row("main", "models/shop.monitored"),
                $@" {Regex.Escape($"{accuracy:0.####}")} .*accuracy",
                Menu("models")
            ),
            new(
                "Which data was it trained on?",
                "section:has(#versions) tbody tr",
                @"shop\.monitored@1 .*shop\.rows@1",
                Menu("models"),
                Link("models/shop.monitored")
            ),
            new(
                "Which of its inputs are missing in production?",
                ".model-inputs tbody tr",
                @"^x missing values (100|9\d(\.\d+)?)% 0%",
                Menu("models"),
                Link("models/shop.monitored")
            ),
            new(
                "Which hyperparameters did a run use?",
                ".run-settings",
                @"trainer\.epochs 2 ",
                Menu("runs"),
                Link("runs/shop.run")
            ),
            new(
                "Why did my run fail?",
                "main [role=alert]",
                Regex.Escape(failed.Error![..30]),
                Menu("runs"),
                Link("runs/shop.diverged")
            ),
            new(
                "What did the run that I logged with MLflow score?",
                "main",
                @"accuracy 0\.9",
                Menu("experiments"),
                Link(logged)
            ),
            new(
                "Why was my model not promoted?",
                Row("main", "work/shop.promotion"),
                @"Promote shop\.model@1 .*not promoted .*accuracy",
                Menu("work")
            )
            {
                Filter = ("#q", "promote"),
            },
        ];
    }

    private async Task SeedAsync()
    {
        await site.PrepareAsync<OverviewSweep>();
        await site.PrepareAsync<ModelSweep>();
        await site.PrepareAsync<RunSweep>();
        await site.PrepareAsync<ExperimentSweep>();
        await site.PrepareAsync<TopicSweep>();
        await site.PrepareAsync<KeySweep>();
        await site.Own.Services.GetRequiredService<HistorySampler>().SampleAsync(Token);

        using var task = new StringContent(
            "{ entry: oversized.py, text: a }",
            null,
            "application/yaml"
        );
        using var response = await site.Own.Http.PostAsync(
            "api/v1/work/echo?workId=shop.oversized&accelerator=cpu&slots=200",
            task,
            Token
        );
        response.EnsureSuccessStatusCode();
    }

    private async Task<(string Answer, int Clicks)> AskAsync(IPage page, Question question)
    {
        await OpenOverviewAsync(page, question.Clicks.FirstOrDefault() ?? question.Place);

        var clicks = 0;
        foreach (var link in question.Clicks)
        {
            if (await RevealAsync(link) is not { } target)
                return ("(a link on the way is missing)", clicks);
            await ClickAsync(target);
        }
        if (question.Filter is var (field, value))
        {
            await page.FillAsync(field, value);
            await ClickAsync(page.Locator("main form.filters button[type=submit]"));
        }

        if (await RevealAsync(question.Place) is not { } place)
            return ("(its place is missing)", clicks);

        var words = (await place.InnerTextAsync()).Split(
            (char[]?)null,
            StringSplitOptions.RemoveEmptyEntries
        );
        return (string.Join(' ', words), clicks);

        async Task ClickAsync(ILocator target)
        {
            var before = page.Url;
            await target.ClickAsync();
            await page.WaitForURLAsync(url => url != before);
            clicks++;
        }

        // Pages arrive complete, so there is nothing to wait for. Unfolding a list is a click, too.
        async Task<ILocator?> RevealAsync(string selector)
        {
            var element = page.Locator(selector).First;
            if (await element.CountAsync() == 0)
                return null;

            var fold = element.Locator("xpath=ancestor::details[not(@open)]/summary");
            if (await fold.CountAsync() > 0)
            {
                await fold.ClickAsync();
                clicks++;
            }
            return element;
        }
    }

    // The sweep's tab is not live, and the overview reuses some readings for a few seconds after the seeding.
    private async Task OpenOverviewAsync(IPage page, string expected)
    {
        var started = TimeProvider.System.GetTimestamp();
        await page.GotoAsync($"{site.Console}");
        while (await page.Locator(expected).CountAsync() == 0)
        {
            Assert.True(
                TimeProvider.System.GetElapsedTime(started).TotalMilliseconds < Browser.Patience,
                $"The overview has no {expected}."
            );
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Token);
            await page.ReloadAsync();
        }
    }

    private static string Menu(string href) => $"#menu a[href='{href}']";

    private static string Link(string href) => $"main a[href='{href}']";

    private static string Row(string within, string href) =>
        $"{within} tr:has(th a[href='{href}'])";

    private static string Concern(string href) => $"#attention li:has(a[href='{href}'])";
}
