using System.Net;
using Microsoft.Playwright;
using OrleansMl.Client;
using OrleansMl.Client.Models;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Security;
using OrleansMl.Console.Tests.Work;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Projects;

public sealed class ProjectPageTests(SignInCluster cluster, ConsoleWorld world, Browser browser)
    : IDisposable
{
    private static readonly string[] Lists =
    [
        "",
        "runs",
        "work",
        "flows",
        "features",
        "features?search=x",
        "models",
        "federated",
        "projects",
    ];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-projects-");
    private readonly OrleansMlClient _admin = new(
        new OrleansMlClientOptions
        {
            Endpoints = [new Uri(cluster.Main.Url)],
            ApiKey = ConsoleWorld.Key,
        }
    );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _admin.Dispose();
        _folder.Delete(recursive: true);
    }

    // One test, because filling the projects takes most of the time and the steps change what is shared.
    [Fact]
    public async Task Each_project_sees_only_its_own_resources_and_what_is_shared_with_it()
    {
        using var shop = await SignInAsync("shop-team");
        using var bank = await SignInAsync("bank-team");
        using var auditor = await SignInAsync("bank-auditors");
        Assert.DoesNotContain("Projects", await shop.GetStringAsync("runs", Token));
        Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(shop, "projects"));
        Assert.NotEqual(HttpStatusCode.Forbidden, await DashboardStatusAsync(project: null));

        await FillAsync("shop");
        await FillAsync("bank");

        await AssertIsolatedAsync(shop, "shop", "bank");
        await AssertIsolatedAsync(bank, "bank", "shop");
        await AssertButtonsAsync(bank, auditor);
        await AssertSharingAsync(bank);

        using var started = await SearchAsync(bank, "bank.rows");
        using var denied = await SearchAsync(bank, "shop.rows");
        Assert.Contains("/work/bank.search-", $"{started.RequestMessage!.RequestUri}");
        Assert.Equal(HttpStatusCode.Forbidden, denied.StatusCode);

        // The dashboard shows all projects, so a role in one of them is not enough.
        Assert.Equal(HttpStatusCode.Forbidden, await DashboardStatusAsync("shop"));
        Assert.Equal(HttpStatusCode.Forbidden, await DashboardStatusAsync(project: null));
    }

    private static string[] PagesOf(string project) =>
        [
            $"runs/{project}.run",
            $"runs/{project}.run/cancel",
            $"work/{project}.task",
            $"work/{project}.task/cancel",
            $"flows/{project}.flow",
            $"features/{project}.view",
            $"models/{project}.model",
            $"models/{project}.model/versions/1",
            $"models/{project}.model/versions/1/report",
            $"models/{project}.model/alias?alias=champion",
            $"lineage/data/{project}.rows@1",
            $"lineage/model/{project}.model@1",
            $"projects/{project}",
        ];

    private static async Task AssertIsolatedAsync(HttpClient http, string own, string other)
    {
        foreach (var path in Lists.Concat(PagesOf(own)))
        {
            var page = await http.GetStringAsync(path, Token);
            Assert.DoesNotContain($"{other}.", page);
            Assert.DoesNotContain($">{other}<", page);
            if (path != "federated")
                Assert.True(
                    page.Contains(own, StringComparison.Ordinal),
                    $"'{path}' does not show {own}."
                );
        }

        var overview = await http.GetStringAsync("", Token);
        var text = WebUtility.HtmlDecode(overview);
        Assert.Contains($"href=\"runs/{own}.", text);
        Assert.Contains("· 1 model<", text);

        string[] indirect =
        [
            $"flows/{own}.flow?run={other}.task",
            $"datasets/{other}.rows/versions/1/export",
            $"federated/{other}.job",
        ];
        foreach (var path in PagesOf(other).Concat(indirect))
            Assert.Equal((path, HttpStatusCode.Forbidden), (path, await StatusAsync(http, path)));
    }

    private static async Task AssertButtonsAsync(HttpClient bank, HttpClient auditor)
    {
        (string Path, string Button)[] buttons =
        [
            ("runs/bank.run", "runs/bank.run/cancel"),
            ("work", "href=\"search\""),
            ("work/bank.task", "work/bank.task/cancel"),
            ("flows/bank.flow", "Run now"),
            ("models/bank.model", "Point an alias"),
        ];
        foreach (var (path, button) in buttons)
        {
            Assert.Contains(button, await bank.GetStringAsync(path, Token));
            Assert.DoesNotContain(button, await auditor.GetStringAsync(path, Token));
        }
    }

    private async Task AssertSharingAsync(HttpClient bank)
    {
        var share = new ProjectShare
        {
            Kind = ResourceKind.Model,
            Name = "shop.model",
            With = "bank",
        };
        await _admin.Projects.ShareAsync(share, Token);

        Assert.Contains("shop.model", await bank.GetStringAsync("models", Token));
        var model = await bank.GetStringAsync("models/shop.model", Token);
        Assert.Contains("models/shop.model/versions/1", model);
        Assert.DoesNotContain("Point an alias", model);
        Assert.DoesNotContain("Traffic by version", model);

        await using var tab = await browser.OpenAsync(cluster.Main.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"{SignInCluster.Root}/projects");
        await tab.Page.GetByRole(AriaRole.Link, new() { Name = "bank", Exact = true }).ClickAsync();
        await Expect(
                tab.Page.Locator("tr", new() { HasText = "Queued tasks" }).Locator("td").Nth(1)
            )
            .ToHaveTextAsync("25");
        await Expect(tab.Page.Locator("tr", new() { HasText = "shop.model" }))
            .ToContainTextAsync("bank");

        await _admin.Projects.UnshareAsync(share, Token);
        Assert.Equal(HttpStatusCode.Forbidden, await StatusAsync(bank, "models/shop.model"));
    }

    private static async Task<HttpResponseMessage> SearchAsync(HttpClient http, string dataset)
    {
        var page = await http.GetStringAsync("search", Token);
        const string field = "__RequestVerificationToken";
        using var form = new FormUrlEncodedContent(
            new Dictionary<string, string>
            {
                [field] = page.Split($"{field}\" value=\"")[1].Split('"')[0],
                ["dataset"] = dataset,
                ["target"] = "side",
                ["budget"] = "5m",
            }
        );
        return await http.PostAsync("search", form, Token);
    }

    /// <summary>Requests the dashboard as a project's administrator, or as an operator without a project.</summary>
    private async Task<HttpStatusCode> DashboardStatusAsync(string? project)
    {
        Dictionary<string, IReadOnlyList<AccessRole>> projectRoles = [];
        if (project is not null)
            projectRoles[project] = [AccessRole.Admin];

        var key = await _admin.Keys.CreateAsync(
            new ApiKeyRequest
            {
                Name = $"dashboard-{Guid.NewGuid():N}",
                Roles = project is null ? [AccessRole.Operator] : [],
                ProjectRoles = projectRoles,
            },
            Token
        );
        using var http = new HttpClient { BaseAddress = new Uri(cluster.Main.Url) };
        http.DefaultRequestHeaders.Add("X-Api-Key", key.Secret);
        return await StatusAsync(http, "dashboard/");
    }

    // The silo has no compute slots, so runs stay in the queue.
    private async Task FillAsync(string project)
    {
        var csv = Path.Combine(_folder.FullName, "rows.csv");
        var onnx = Path.Combine(_folder.FullName, "model.onnx");
        await File.WriteAllTextAsync(csv, ConsoleWorld.Rows(), Token);
        if (!File.Exists(onnx))
            await world.Client.Models.DownloadAsync(
                ConsoleWorld.Model,
                "1",
                ModelFile.Onnx,
                onnx,
                Token
            );

        await _admin.Projects.CreateAsync(
            new ProjectRequest
            {
                Name = project,
                Quotas = new ProjectQuotas { QueuedTasks = 25 },
            },
            Token
        );
        await _admin.Datasets.ImportAsync($"{project}.rows", [csv], cancellationToken: Token);
        await _admin.Models.ImportAsync($"{project}.model", onnx, cancellationToken: Token);
        await _admin
            .Model($"{project}.model")
            .PredictAsync([new Dictionary<string, object?> { ["x"] = 0.5, ["y"] = -0.5 }], Token);
        await _admin.Features.SaveAsync(
            $"{project}.view",
            $"dataset: {project}.rows\nkeys: [side]",
            cancellationToken: Token
        );
        await _admin.Runs.SubmitAsync(
            $$"""
            name: run
            model: {{project}}.trained
            dataset: {{project}}.rows@1
            input_features: [{ name: x, type: number }]
            output_features: [{ name: side, type: category }]
            """,
            new TrainingRunId($"{project}.run"),
            Token
        );
        await _admin.Work.SubmitAsync(
            PatientWork.Kind,
            "rows: 4",
            $"{project}.task",
            cancellationToken: Token
        );
        await _admin.Flows.SetAsync(
            $"{project}.flow",
            $$"""steps: { rows: { do: {{PatientWork.Kind}}, with: { rows: 4 } } }""",
            cancellationToken: Token
        );
    }

    private async Task<HttpClient> SignInAsync(string group)
    {
        var http = cluster.CreateClient();
        using var response = await cluster.SignInAsync(http, [group]);
        response.EnsureSuccessStatusCode();
        return http;
    }

    private static async Task<HttpStatusCode> StatusAsync(HttpClient http, string path)
    {
        using var response = await http.GetAsync(path, Token);
        return response.StatusCode;
    }
}
