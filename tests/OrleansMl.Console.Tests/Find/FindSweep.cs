using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Trust;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Find;

public sealed class FindSweep(SweepSite site, Browser browser)
    : PageSweep<FindSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [new("find?q=needle", "experiment", "run"), new("find?q={p}") { IsFilter = true }];

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var file = await project.WriteAsync("needle.csv", "id,x\n1,2\n");
        await project.Client.Datasets.ImportAsync(
            $"{project}.needle",
            [file],
            cancellationToken: project.Token
        );
        await project.Client.Flows.SetAsync(
            $"{project}.needle-nightly",
            $$"""steps: { only: { do: {{EchoWork.Kind}}, with: { text: a } } }""",
            cancellationToken: project.Token
        );
        await project.Client.Work.SubmitAsync(
            EchoWork.Kind,
            "text: needle",
            $"{project}.old-needle",
            cancellationToken: project.Token
        );
        await SendAsync(HttpMethod.Put, $"api/v1/topics/{project}.needle-events", new { });

        var experiment = await SendAsync(
            HttpMethod.Post,
            "api/2.0/mlflow/experiments/create",
            new { name = $"{project}.needle {project.Hostile("experiment")}" }
        );
        await SendAsync(
            HttpMethod.Post,
            "api/2.0/mlflow/runs/create",
            new
            {
                experiment_id = experiment.GetProperty("experiment_id"),
                run_name = $"Große Needle {project.Hostile("run")}",
            }
        );

        async Task<JsonElement> SendAsync(HttpMethod method, string path, object body)
        {
            using var request = new HttpRequestMessage(method, path)
            {
                Content = JsonContent.Create(body),
            };
            using var response = await project.Http.SendAsync(request, project.Token);
            return await response
                .EnsureSuccessStatusCode()
                .Content.ReadFromJsonAsync<JsonElement>(project.Token);
        }
    }

    [Theory]
    [InlineData("needle", "dataset flow topic experiment task run")]
    [InlineData("NIGHTLY needle", "flow")]
    [InlineData("große", "run")]
    [InlineData("shop-first", "run")]
    [InlineData("needle&kind=task", "task")]
    [InlineData("n_edle", "")]
    [InlineData("needle%00%25'", "")]
    public async Task Names_that_contain_every_word_are_found_and_the_closest_comes_first(
        string query,
        string kinds
    ) =>
        Assert.Equal(
            kinds,
            string.Join(
                ' ',
                (await FindAsync(Site.Viewer, query, "#matches .match-kind")).Distinct()
            )
        );

    [Fact]
    public async Task A_key_for_some_models_is_offered_only_what_it_may_open()
    {
        var key = await Site.Own.Client.Keys.CreateAsync(
            new ApiKeyRequest
            {
                Name = "finder",
                Roles = [],
                ProjectRoles = new Dictionary<string, IReadOnlyList<AccessRole>>
                {
                    ["shop"] = [AccessRole.Reader],
                    ["zanzibar"] = [AccessRole.Reader],
                },
                Models = ["shop.model"],
            },
            Token
        );
        var viewer = await Site.SignInAsync(key.Secret!);

        Assert.Equal(
            ["run"],
            (await FindAsync(viewer, "shop-first", "#matches .match-kind")).Distinct()
        );
        Assert.Empty(await FindAsync(viewer, "zanzibar-first", "#matches li"));
        Assert.Empty(await FindAsync(viewer, "zanzibar.model", "#matches li"));
        Assert.Empty(await FindAsync(viewer, "needle-nightly", "#matches li"));

        var navigation = await FindAsync(viewer, "", ".menu li");
        Assert.Contains("Models", navigation);
        Assert.Empty(navigation.Intersect(["Flows", "Tasks", "Keys", "Audit log"]));
    }

    [Fact]
    public async Task A_page_is_found_and_opened_with_the_keyboard_alone()
    {
        var page = (await Site.GetTabAsync(Browser, Site.Viewer)).Page;
        await page.GotoAsync($"{Site.Console}features");

        await page.Keyboard.PressAsync("/");
        await page.Keyboard.InsertTextAsync("needle");
        var selected = page.GetByRole(AriaRole.Option, new() { Selected = true });
        await Expect(selected).ToContainTextAsync("dataset");
        await page.Keyboard.PressAsync("ArrowDown");
        await Expect(selected).ToContainTextAsync("shop.needle-nightly");
        Assert.Empty(await AxeRun.CheckAsync(page));
        await page.Keyboard.PressAsync("Enter");

        await Expect(page).ToHaveURLAsync($"{Site.Console}flows/shop.needle-nightly");
    }

    [Fact]
    public async Task On_a_phone_the_menu_and_the_search_work_without_a_script()
    {
        await using var tab = await Browser.OpenAsync($"{Site.Console}", script: false, width: 390);
        await tab.SignInAsync(ConsoleWorld.Key, "features");
        var flows = tab.Page.GetByRole(AriaRole.Link, new() { Name = "Flows", Exact = true });
        var menu = tab.Page.GetByRole(AriaRole.Button, new() { Name = "Menu" });
        await Expect(menu).ToBeVisibleAsync();
        await Expect(flows).ToBeHiddenAsync();

        await menu.ClickAsync();
        await flows.ClickAsync();
        await Expect(tab.Page.Locator("h1")).ToHaveTextAsync("Flows");

        await tab.Page.GetByLabel("Search by name").FillAsync("shop.needle-nightly");
        await tab.Page.Keyboard.PressAsync("Enter");
        await Expect(tab.Page.Locator("#matches li")).ToHaveCountAsync(1);
    }

    private static async Task<string[]> FindAsync(HttpClient viewer, string query, string selector)
    {
        using var page = PageMarkup.Parse(await viewer.GetStringAsync($"find?q={query}", Token));
        return [.. page.QuerySelectorAll(selector).Select(element => element.TextContent)];
    }
}
