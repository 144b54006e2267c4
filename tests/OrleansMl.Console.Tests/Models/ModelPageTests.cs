using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Models;

public sealed class ModelPageTests(ConsoleWorld world, Browser browser)
{
    [Fact]
    public async Task Calls_are_counted_on_an_open_page()
    {
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/models/{ConsoleWorld.Model}");
        await tab.BeLiveAsync();
        var before = await tab.Page.Locator("#requests").InnerTextAsync();

        await world.PredictAsync(7);

        await Expect(tab.Page.Locator("#requests")).Not.ToHaveTextAsync(before);
        var served = tab.Page.Locator("section", new() { HasText = "Traffic by version" });
        await Expect(served).ToContainTextAsync("moons@1");
        await Expect(served).ToContainTextAsync("silo-1");
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task A_version_shows_its_origin_and_its_inputs()
    {
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/models/{ConsoleWorld.Model}");
        await tab
            .Page.Locator("section", new() { HasText = "Versions" })
            .GetByRole(AriaRole.Link, new() { Name = "moons@1" })
            .First.ClickAsync();

        await Expect(tab.Page).ToHaveTitleAsync("moons@1 · OrleansMl");
        await Expect(tab.Page.Locator("main")).ToContainTextAsync("moons@1");
        await Expect(
                tab.Page.Locator("section", new() { HasText = "Inputs and outputs" })
                    .Locator("tbody")
            )
            .ToContainTextAsync("output");
        await Expect(tab.Page.Locator("section[aria-labelledby=fine-tuning] tbody"))
            .ToContainTextAsync("heads");
        await tab
            .Page.GetByRole(AriaRole.Link, new() { Name = "Lineage", Exact = true })
            .ClickAsync();
        await Expect(tab.Page.Locator("section").First).ToContainTextAsync("moons.csv");
        await Expect(tab.Page.Locator("section").First).ToContainTextAsync("data/moons@1");
        await tab.Page.GoBackAsync();
        await tab
            .Page.GetByRole(AriaRole.Link, new() { Name = "first", Exact = true })
            .ClickAsync();
        await Expect(tab.Page).ToHaveURLAsync(world.Silo.Url + "/console/runs/first");
    }

    [Fact]
    public async Task An_alias_move_needs_confirmation_and_never_overwrites_a_concurrent_move()
    {
        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/models/{ConsoleWorld.Model}");
        await tab.Page.GetByLabel("Alias", new() { Exact = true }).FillAsync("challenger");
        await tab.Page.GetByLabel("Version", new() { Exact = true }).FillAsync("1");
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Review change…" }).ClickAsync();
        await Expect(tab.Page.GetByRole(AriaRole.Heading, new() { Level = 1 }))
            .ToHaveTextAsync("Point challenger at moons@1?");
        var second = await tab.Context.NewPageAsync();
        await second.GotoAsync(tab.Page.Url);

        await tab.Page.GetByLabel("Reason").FillAsync("steadier");
        await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Move the alias" }).ClickAsync();

        await Expect(tab.Page.Locator("section", new() { HasText = "Alias history" }))
            .ToContainTextAsync("steadier");
        var model = await world.Client.Models.GetAsync(
            ConsoleWorld.Model,
            TestContext.Current.CancellationToken
        );
        Assert.Equal(1, model.Aliases["challenger"]);
        Assert.Equal("root", model.History[0].By);
        await second.GetByRole(AriaRole.Button, new() { Name = "Move the alias" }).ClickAsync();
        await Expect(second.GetByRole(AriaRole.Heading, new() { Level = 1 }))
            .ToHaveTextAsync("Conflict with the current state");
    }

    [Fact]
    public async Task The_effect_of_new_data_is_shown_for_each_version()
    {
        var grain = world
            .Silo.Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IModelGrain>("learner");
        for (var version = 1; version <= 3; version++)
            await grain.RegisterVersionAsync(
                Version(version),
                TestContext.Current.CancellationToken
            );

        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, "/console/models/learner");
        var table = tab.Page.Locator("section", new() { HasText = "Effect of new data" });
        await Expect(table.Locator("thead")).ToContainTextAsync("@3");
        await Expect(table.Locator("tbody tr")).ToHaveCountAsync(3);
        // The newest version's score on the first version's data.
        var cell = table.Locator("tbody tr").First.Locator("td").Nth(3);
        await Expect(cell).ToHaveTextAsync("0.6");
        await Expect(cell).ToHaveClassAsync("num h0");
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task An_image_file_becomes_the_pixels_of_the_models_input()
    {
        // One pixel with the color (200, 100, 50).
        const string png =
            "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGM4kWIEAANWAV/oF4RSAAAAAElFTkSuQmCC";
        var image = Tensor("image") with { Datatype = "UINT8", Shape = [-1, 5, 6, 3] };
        await world
            .Silo.Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IModelGrain>("sees")
            .RegisterVersionAsync(
                Version(1) with
                {
                    Signature = new() { Inputs = [image], Outputs = [Tensor("risk")] },
                },
                TestContext.Current.CancellationToken
            );

        await using var tab = await browser.OpenAsync(world.Silo.Url);
        await tab.SignInAsync(ConsoleWorld.Key, "/console/models/sees/versions/1/try");
        await Expect(tab.Page.Locator("canvas")).ToHaveAttributeAsync("width", "6");
        await tab
            .Page.GetByLabel("Image file for image")
            .SetInputFilesAsync(
                new FilePayload
                {
                    Name = "a.png",
                    MimeType = "image/png",
                    Buffer = Convert.FromBase64String(png),
                }
            );

        var row = $"[{string.Join(',', Enumerable.Repeat("[200,100,50]", 6))}]";
        await Expect(tab.Page.Locator("textarea"))
            .ToHaveValueAsync($"[{string.Join(',', Enumerable.Repeat(row, 5))}]");
        await Expect(tab.Page.Locator("canvas")).ToBeVisibleAsync();
        Assert.Empty(tab.Sins);
    }

    /// <summary>Creates a version that scores best on its own data and worse on earlier data.</summary>
    private static ModelRegistration Version(int version) =>
        new()
        {
            CommandId = $"learner-{version}",
            Onnx = ArtifactId.Of([(byte)version]),
            Signature = new ModelSignature { Inputs = [Tensor("age")], Outputs = [Tensor("risk")] },
            Lineage = new ModelLineage
            {
                Dataset = new DatasetVersionId("days", version),
                Parent = version == 1 ? null : new ModelVersionId("learner", version - 1),
            },
            Evaluations =
            [
                new Evaluation
                {
                    Split = "test",
                    Examples = 100 * version,
                    Metrics = new Dictionary<string, double> { ["accuracy"] = 0.8 },
                    Parts =
                    [
                        .. Enumerable
                            .Range(1, version)
                            .Select(part => new EvaluationPart
                            {
                                From = part,
                                Until = part,
                                Examples = 100,
                                Metrics = new Dictionary<string, double>
                                {
                                    ["accuracy"] = 0.8 - (0.1 * (version - part)),
                                },
                            }),
                    ],
                },
            ],
        };

    private static TensorSignature Tensor(string name) =>
        new()
        {
            Name = name,
            Datatype = "FP32",
            Shape = [-1, 1],
        };

    [Fact]
    public async Task A_long_list_has_pages_and_is_searched_by_name()
    {
        var catalog = world.Silo.Services.GetRequiredService<ICatalog>();
        var cancellationToken = TestContext.Current.CancellationToken;
        var made = TimeProvider.System.GetUtcNow();
        var names = Enumerable.Range(0, 45).Select(i => $"many-{i:00}").ToList();
        foreach (var name in names)
            await catalog.UpsertAsync(
                new CatalogEntry(
                    CatalogKinds.Model,
                    name,
                    "",
                    made,
                    System.Text.Json.JsonSerializer.Serialize(
                        new ModelSummary
                        {
                            Name = name,
                            LatestVersion = 1,
                            Aliases = new Dictionary<string, int>(),
                            CreatedAt = made,
                            UpdatedAt = made,
                        },
                        ContractsJson.Options
                    )
                ),
                cancellationToken
            );
        try
        {
            await using var tab = await browser.OpenAsync(world.Silo.Url);
            await tab.SignInAsync(ConsoleWorld.Key, "/console/models");
            await tab.Page.GetByLabel("Name contains").FillAsync("ANY-");
            await tab.Page.GetByRole(AriaRole.Button, new() { Name = "Apply" }).ClickAsync();
            await Expect(tab.Page.Locator("tbody tr")).ToHaveCountAsync(20);
            await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Older" }).ClickAsync();
            await Expect(tab.Page)
                .ToHaveURLAsync(world.Silo.Url + "/console/models?q=ANY-&show=&offset=20");
            await tab.Page.GetByRole(AriaRole.Link, new() { Name = "Older" }).ClickAsync();
            await Expect(tab.Page.Locator("tbody tr")).ToHaveCountAsync(5);
            await Expect(tab.Page.GetByRole(AriaRole.Link, new() { Name = "Older" }))
                .ToHaveCountAsync(0);
            await tab
                .Page.GetByRole(AriaRole.Link, new() { Name = "Newest", Exact = true })
                .ClickAsync();
            await Expect(tab.Page.Locator("tbody tr")).ToHaveCountAsync(20);
        }
        finally
        {
            foreach (var name in names)
                await catalog.RemoveAsync(CatalogKinds.Model, name, cancellationToken);
        }
    }
}
