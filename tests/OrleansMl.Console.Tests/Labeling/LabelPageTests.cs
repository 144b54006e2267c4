using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;
using static Microsoft.Playwright.Assertions;

namespace OrleansMl.Console.Tests.Labeling;

public sealed class LabelPageTests(ConsoleWorld world, Browser browser)
{
    // Notes which row is on the screen when each key arrives, before the page handles the key.
    private const string WatchKeys =
        "window.shown = []; addEventListener('keydown', () => shown.push(document.getElementById('row').dataset.id), true)";

    [Fact]
    public async Task Twenty_rows_are_labeled_by_keyboard_alone_and_their_text_stays_text()
    {
        using var labeling = await MessageLabeling.CreateAsync(world, "typed");
        await using var tab = await OpenAsync(labeling, 1400, ColorScheme.Light);
        var (page, row) = (tab.Page, tab.Page.Locator("#row"));

        await page.Keyboard.TypeAsync("s2uu");
        Dictionary<string, string> expected = [];
        while (expected.Count < 20)
        {
            var isSpam = (await row.InnerTextAsync()).Contains("prize", StringComparison.Ordinal);
            var isWrong = expected.Count == 5;
            expected[(await row.GetAttributeAsync("data-id"))!] =
                isSpam != isWrong ? "spam" : "ham";
            await page.Keyboard.PressAsync(isSpam != isWrong ? "2" : "1");
        }
        await BeSavedAsync(page);
        Assert.Equal(expected.ToHashSet(), (await labeling.ReadLabelsAsync()).ToHashSet());
        await CheckAsync(page, showsRows: true);

        await page.GotoAsync("/console/labelings/typed/review");
        var wrong = expected.ElementAt(5);
        await Expect(row).ToHaveAttributeAsync("data-id", wrong.Key);
        await CheckAsync(page, showsRows: true);
        await page.Keyboard.PressAsync(wrong.Value == "ham" ? "2" : "1");
        await BeSavedAsync(page);
        Assert.NotEqual(wrong.Value, (await labeling.ReadLabelsAsync())[wrong.Key]);

        await page.GotoAsync("/console/labelings/typed/functions");
        await page.GetByText("typed:prize@1").ClickAsync();
        await CheckAsync(page, showsRows: true);
        foreach (var path in new[] { "/console/labelings/typed", "/console/labelings" })
        {
            await page.GotoAsync(path);
            await CheckAsync(page, showsRows: false);
        }
        Assert.Empty(tab.Sins);
    }

    [Fact]
    public async Task Fast_typing_with_twelve_classes_and_a_lost_response_labels_exactly_the_rows_shown()
    {
        string[] classes =
        [
            "ham",
            "spam",
            .. Enumerable.Range(3, 9).Select(i => $"c{i}"),
            "<b>z</b>",
        ];
        using var labeling = await MessageLabeling.CreateAsync(
            world,
            "hurried",
            string.Join(", ", classes)
        );
        await using var tab = await OpenAsync(labeling, 390, ColorScheme.Dark);
        var page = tab.Page;
        await page.EvaluateAsync(WatchKeys);
        await page.RouteAsync(
            "**/labels",
            async route =>
            {
                await route.FetchAsync();
                await route.AbortAsync();
            },
            new() { Times = 1 }
        );

        await page.Keyboard.TypeAsync(
            string.Concat(Enumerable.Range(0, 36).Select(i => $"{(i % 12) + 1:00}"))
        );
        await page.Keyboard.TypeAsync("13/<b\n");
        await BeSavedAsync(page);

        var shown = (await page.EvaluateAsync<string[]>("shown")).Distinct();
        Assert.Equal(
            shown
                .Select((id, i) => KeyValuePair.Create(id, classes[i == 36 ? 11 : i % 12]))
                .ToHashSet(),
            (await labeling.ReadLabelsAsync()).ToHashSet()
        );
        Assert.Equal(37, shown.Count());
        await CheckAsync(page, showsRows: true);
        Assert.Empty(tab.Sins);
    }

    private async Task<ConsoleTab> OpenAsync(
        MessageLabeling labeling,
        int width,
        ColorScheme scheme
    )
    {
        // Waits for the functions, which the default order does only briefly.
        await world.Client.ManualLabels.NextAsync(
            labeling.Name,
            order: Contracts.Labeling.Manual.LabelOrder.Disagreement,
            cancellationToken: TestContext.Current.CancellationToken
        );

        var tab = await browser.OpenAsync(world.Silo.Url, scheme: scheme, width: width);
        await tab.SignInAsync(ConsoleWorld.Key, $"/console/labelings/{labeling.Name}/label");
        await Expect(tab.Page.GetByRole(AriaRole.Heading, new() { Name = "Row 1" }))
            .ToBeVisibleAsync();
        return tab;
    }

    private static Task BeSavedAsync(IPage page) =>
        Expect(page.Locator("#saved")).ToHaveTextAsync("All changes are saved.");

    private static async Task CheckAsync(IPage page, bool showsRows)
    {
        if (showsRows)
            await Expect(page.Locator("main")).ToContainTextAsync(MessageLabeling.Markup);
        await Expect(page.Locator("main img, main b")).ToHaveCountAsync(0);
        Assert.Empty(await AxeRun.CheckAsync(page));
        Assert.True(
            await page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth")
        );
    }
}
