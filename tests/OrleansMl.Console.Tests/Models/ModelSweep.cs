using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Console.Tests.Models;

public sealed class ModelSweep(SweepSite site, Browser browser)
    : PageSweep<ModelSweep>(site, browser),
        ISweptArea
{
    private const string Model = "shop.monitored";
    private const string Try = $"models/{Model}/versions/1/try";
    private const int SeededRows = 40;

    public static SweptPage[] Pages =>
        [
            new("models"),
            new("models/{p}.monitored?input=note", "cell", "reason"),
            new("models/{p}.monitored/versions/1", "class", "column"),
            new(
                "models/{p}.monitored/versions/1/try?predict=true&in.x=3&in.{column}={typed}",
                "column",
                "cell",
                "class",
                "typed"
            ),
            new("models/{p}.monitored/alias?alias=champion&version=1"),
            new("models/{p}.monitored/versions/1/errors", "class"),
            new("lineage/model/{p}.monitored@1"),
        ];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var (model, client) = ($"{project}.monitored", project.Client);
        project.Values["column"] = project.Hostile("column");
        project.Values["typed"] = project.Hostile("typed");

        var id = new TrainingRunId(model);
        await client.Runs.SubmitAsync(
            $$"""
            model: {{model}}
            dataset: {{project}}.rows@1
            input_features:
              - { name: x, type: number }
              - { name: note, column: {{project.Quoted("column")}}, type: category }
            output_features:
              - { name: side, type: category }
            model_type: trees
            """,
            id,
            project.Token
        );
        var run = await client.Runs.WaitAsync(id, project.Token);
        Assert.True(run.Phase == TrainingRunPhase.Succeeded, run.Error);

        await PutAsync(
            "aliases/challenger",
            new { version = 1, reason = project.Hostile("reason") }
        );
        await PutAsync("serving", new { policy = new { watch = new { } } });

        // The server imputes the empty cells, since training saw none.
        var rows = string.Concat(Enumerable.Repeat($",{project.Csv("cell")}\n", SeededRows));
        using var file = new StringContent(
            $"x,{project.Csv("column")}\n{rows}",
            Encoding.UTF8,
            "text/csv"
        );
        using var scored = await project.Http.PostAsync(
            $"api/v1/models/{model}/predict/file?name=rows.csv",
            file,
            project.Token
        );
        Assert.Contains("imputed", await scored.Content.ReadAsStringAsync(project.Token));

        // Only the viewer's own pages must show the alert.
        if (model == Model)
            await WaitAsync(async () =>
                (await client.Models.GetAlertsAsync(model, project.Token)).Count > 0
            );

        async Task PutAsync(string path, object body)
        {
            using var response = await project.Http.PutAsJsonAsync(
                $"api/v1/models/{model}/{path}",
                body,
                project.Token
            );
            response.EnsureSuccessStatusCode();
        }
    }

    [Fact]
    public async Task A_model_with_a_missing_input_needs_attention_and_is_listed_with_its_score()
    {
        var version = await Site.Own.Client.Models.GetVersionAsync(Model, "1", Token);
        var accuracy = version.Evaluations.Single(each => each.Split == "test").Metrics["accuracy"];

        // The list's health is read every few seconds.
        IElement? row = null;
        await WaitAsync(async () =>
            (
                row = (
                    await GetAsync("models?show=attention&sort=-score&q=MONITORED")
                ).QuerySelector("tbody tr")
            )
                is not null
        );

        Assert.Contains("'x' is missing in", row!.TextContent);
        Assert.Equal($"{accuracy:0.####}", row.QuerySelector(".num strong")!.TextContent);
        Assert.Null(
            (await GetAsync("models?show=attention&q=shop.model")).QuerySelector("tbody tr")
        );
        var first = (await GetAsync($"models/{Model}")).QuerySelector(".model-inputs tbody tr")!;
        var cells = first.Children.Select(cell => cell.TextContent.Trim()).ToList();
        Assert.Equal(("x", "missing values", "0%"), (cells[0], cells[1], cells[3]));

        // Another test may have added one complete row.
        Assert.InRange(double.Parse(cells[2].TrimEnd('%'), CultureInfo.InvariantCulture), 97, 100);
    }

    [Fact]
    public async Task The_form_predicts_like_its_curl_command_but_is_not_monitored()
    {
        const string text = "it's \"$HOME\" `id` \\ ü 😀";
        var page = await SubmitAsync(("in.x", "9.5"), ($"in.{Site.Own.Hostile("column")}", text));
        var curl = page.QuerySelector("pre[aria-label=curl]")!.TextContent;

        using var shell = Process.Start(
            new ProcessStartInfo("sh", ["-c", $"{curl} --silent --noproxy '*'"])
            {
                RedirectStandardOutput = true,
                UseShellExecute = false,
                Environment = { ["OML_API_KEY"] = ConsoleWorld.Key },
            }
        )!;
        var prediction = JsonNode.Parse(await shell.StandardOutput.ReadToEndAsync(Token))![
            "predictions"
        ]![0]!;

        Assert.Equal(
            (string?)prediction["label"],
            page.QuerySelector(".try-answer strong")!.TextContent
        );
        Assert.Contains($"never saw '{text}'", (string?)prediction["notes"]![0]);
        Assert.Equal("x", page.QuerySelector(".contributions tbody th")!.TextContent);

        // Requests are counted in order, so the form's would be there by now.
        var rows = 0L;
        await WaitAsync(async () =>
            (
                rows = (await Site.Own.Client.Models.GetWatchAsync(Model, Token))
                    .Versions[0]
                    .Total
                    .Rows
            ) > SeededRows
        );
        Assert.Equal(SeededRows + 1, rows);
    }

    [Fact]
    public async Task A_wrong_value_is_marked_and_a_reader_may_not_predict()
    {
        var page = await SubmitAsync(("in.x", "1,5"));
        Assert.Contains("got '1,5'", page.QuerySelector("[aria-invalid=true] + p")!.TextContent);
        Assert.Null(page.QuerySelector(".try-answer"));

        var reader = await SignInAsync(AccessRole.Reader, Site.Own.Name);
        using var denied = await reader.GetAsync(Try, Token);
        Assert.Equal(HttpStatusCode.Forbidden, denied.StatusCode);
        Assert.DoesNotContain("/try", await reader.GetStringAsync($"models/{Model}", Token));
    }

    [Fact]
    public async Task A_shared_model_shows_neither_its_dataset_nor_an_example_from_it()
    {
        Assert.NotEqual(
            "",
            (await GetAsync(Try)).QuerySelector<IHtmlInputElement>("[name='in.x']")!.Value
        );

        var projects = Site.Own.Client.Projects;
        var share = new ProjectShare
        {
            Kind = ResourceKind.Model,
            Name = $"{Site.Other}.monitored",
            With = Site.Own.Name,
        };
        await projects.ShareAsync(share, Token);
        try
        {
            var form = await GetAsync($"models/{share.Name}/versions/1/try");
            var lineage = await GetAsync($"lineage/model/{share.Name}@1");

            Assert.Equal("", form.QuerySelector<IHtmlInputElement>("[name='in.x']")!.Value);
            Assert.DoesNotContain(
                $"{Site.Other}.rows",
                form.Body!.OuterHtml + lineage.Body!.OuterHtml
            );
            Assert.Contains("another project", lineage.QuerySelector(".lineage")!.TextContent);
        }
        finally
        {
            await projects.UnshareAsync(share, Token);
        }
    }

    [Fact]
    public async Task The_lineage_graph_links_the_dataset_to_the_model()
    {
        var page = await GetAsync($"models/{Model}/versions/1");

        Assert.Equal(
            ["datasets/shop.rows?version=1", $"models/{Model}/versions/1"],
            page.QuerySelectorAll(".lineage a").Select(link => link.GetAttribute("href"))
        );
        Assert.Contains(
            "rows.csv",
            page.QuerySelector(".lineage details:not([open])")!.TextContent
        );
    }

    private static async Task WaitAsync(Func<Task<bool>> isDone)
    {
        for (var attempt = 0; !await isDone(); attempt++)
        {
            Assert.True(attempt < 1_000, "The condition did not become true.");
            await Task.Delay(TimeSpan.FromMilliseconds(250), TimeProvider.System, Token);
        }
    }

    private async Task<IHtmlDocument> GetAsync(string path) =>
        PageMarkup.Parse(await Site.Viewer.GetStringAsync(path, Token));

    private async Task<IHtmlDocument> SubmitAsync(params (string Name, string Value)[] values)
    {
        var token = (await GetAsync(Try)).QuerySelector<IHtmlInputElement>(
            "main input[type=hidden]"
        )!;
        using var form = new FormUrlEncodedContent(
            values.Append((Name: token.Name!, token.Value)).ToDictionary()
        );
        using var response = await Site.Viewer.PostAsync(Try, form, Token);
        return PageMarkup.Parse(
            await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Token)
        );
    }

    private async Task<HttpClient> SignInAsync(AccessRole role, string project)
    {
        var key = await Site.Own.Client.Keys.CreateAsync(
            new ApiKeyRequest
            {
                Name = "model-reader",
                Roles = [],
                ProjectRoles = new Dictionary<string, IReadOnlyList<AccessRole>>
                {
                    [project] = [role],
                },
            },
            Token
        );
        return await Site.SignInAsync(key.Secret!);
    }
}
