using Microsoft.Playwright;
using OrleansMl.Client;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.ActionForms;

/// <summary>The forms that change what a model serves, on a model whose second version has another input and consists of trees.</summary>
public sealed class PromotionFormTests(Browser browser) : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-promotion-").FullName;
    private HostedSilo _silo = null!;

    public async ValueTask InitializeAsync()
    {
        _silo = await HostedSilo.StartAsync(
            Path.Combine(_folder, "data"),
            "--Security:ApiKeys",
            $"root:{ApiKeyText.Digest(ConsoleWorld.Key)}"
        );
        await File.WriteAllLinesAsync(
            Path.Combine(_folder, "rows.csv"),
            [
                "x,z,y",
                .. Enumerable
                    .Range(0, 300)
                    .Select(i => $"{i % 7},{i % 11},{(i % 7) + (5 * (i % 11))}"),
            ],
            TestContext.Current.CancellationToken
        );
        await OmlAsync("dataset import rows rows.csv");

        foreach (
            var keys in (string[])
                [
                    "input_features: [{ name: x, type: number }]",
                    "input_features: all, model_type: trees",
                ]
        )
        {
            await File.WriteAllTextAsync(
                Path.Combine(_folder, "run.yaml"),
                $"{{ model: sums, dataset: rows, {keys}, output_features: [{{ name: y, type: number }}] }}",
                TestContext.Current.CancellationToken
            );
            await OmlAsync("train run.yaml --follow");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _silo.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Other_inputs_need_a_confirmation_and_the_verdict_is_a_table()
    {
        await using var tab = await browser.OpenAsync(_silo.Url);
        var (page, errors) = (tab.Page, tab.Page.Locator("#action-errors"));
        await tab.SignInAsync(ConsoleWorld.Key, "/console/models/sums/versions/2");
        await Expect(page.Locator(".model-menu a", new() { HasText = "Monitoring" }))
            .ToHaveCountAsync(1);
        await Expect(page.Locator(".model-menu a", new() { HasText = "Quantize" }))
            .ToHaveCountAsync(0);

        await page.GotoAsync("/console/models/sums/canary");
        await page.GetByLabel("Steps").FillAsync("0.1, 0.5, 1");
        await PressAsync("Start the canary");
        await Expect(errors).ToContainTextAsync("write 10%, 50%, 100%");
        await page.GetByLabel("Steps").FillAsync("10%, 100 %");
        await Expect(page.Locator(".equivalent code")).ToContainTextAsync("0.1,");

        await page.GotoAsync("/console/models/sums/alias?alias=champion&version=2");
        await Expect(page.Locator("main")).ToContainTextAsync("requires the new input 'z'");

        await page.GotoAsync("/console/models/sums/promote");
        await PressAsync("Promote");
        await Expect(errors).ToContainTextAsync("requires the new input 'z'");
        await page.GetByLabel("The callers are ready").CheckAsync();
        await PressAsync("Promote");

        await Expect(page.Locator("main")).ToContainTextAsync("sums@2 now has the alias champion");
        await Expect(
                page.GetByRole(AriaRole.Row)
                    .Filter(new() { HasText = "MAE" })
                    .GetByRole(AriaRole.Cell)
            )
            .ToHaveCountAsync(2);

        Task PressAsync(string button) =>
            page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();
    }

    private Task<(int Code, string Output)> OmlAsync(string arguments) =>
        Terminal.RunAsync($"oml {arguments}", _silo.Url, ConsoleWorld.Key, _folder);
}
