using System.Diagnostics.CodeAnalysis;
using System.Net;
using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;

namespace OrleansMl.Console.Tests.Sweep;

/// <summary>The checks that every page must pass. Each area derives a class that lists its pages.</summary>
[SuppressMessage(
    "Design",
    "CA1000",
    Justification = "xUnit reads theory data from static members."
)]
public abstract class PageSweep<TArea>(SweepSite site, Browser browser) : IAsyncLifetime
    where TArea : ISweptArea
{
    private const string FindOverflow = """
        () => {
            document.querySelectorAll('main details').forEach(details => details.open = true);
            const width = document.documentElement.clientWidth;
            if (document.documentElement.scrollWidth <= width) return null;

            const isClipped = element => element && (getComputedStyle(element).overflowX !== 'visible' || isClipped(element.parentElement));
            const rightOf = element => element.getBoundingClientRect().left + (element instanceof HTMLElement ? element.scrollWidth : 0);
            return [...document.querySelectorAll('body *')]
                .filter(element => !isClipped(element) && Math.max(rightOf(element), element.getBoundingClientRect().right) > width)
                .slice(-3).map(element => element.outerHTML.slice(0, 200)).join('\n');
        }
        """;

    public static TheoryData<string> Paths => [.. TArea.Pages.Select(page => page.Path)];

    public static TheoryData<string> HtmlPaths =>
        [.. TArea.Pages.Where(page => !page.IsDownload).Select(page => page.Path)];

    /// <summary>The silo, for an area's own tests of the seeded pages.</summary>
    protected SweepSite Site => site;

    protected Browser Browser => browser;

    protected static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await site.PrepareAsync<TArea>();

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    [Theory]
    [MemberData(nameof(HtmlPaths))]
    public async Task Text_stays_text_and_links_stay_below_the_proxys_path(string path)
    {
        var page = Find(path);
        var address = new Uri(site.Console, site.Own.Resolve(path));

        using var document = PageMarkup.Parse(await ReadAsync(ViewerOf(page), page, site.Own));

        AssertNone(document.FindProblems(address));
        var missing = page.Shows.Where(place => !document.Shows(site.Own.Marker(place))).ToList();
        var words = document
            .QuerySelector("main")!
            .TextContent.Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
        Assert.True(
            missing.Count == 0,
            $"The hostile text of {string.Join(", ", missing)} is not on the page: {string.Join(' ', words.Take(400))}"
        );
    }

    [Theory]
    [MemberData(nameof(Paths))]
    public async Task Nothing_of_another_project_is_shown(string path)
    {
        var page = Find(path);
        if (page.IsClusterWide)
        {
            await AssertDeniedAsync(site.Own.Resolve(path));
            return;
        }

        AssertAbsent(site.Other.Name, await ReadAsync(site.Viewer, page, site.Own));
        if (!SweepProject.Placeholder().IsMatch(path))
            return;

        // The other project's page exists, so a 404 is not an accident.
        await ReadAsync(site.Root, page, site.Other);
        if (!page.IsFilter)
        {
            await AssertDeniedAsync(site.Other.Resolve(path));
            return;
        }

        // The page may repeat the filter, so only the texts and links tell a leak.
        var filtered = await ReadAsync(site.Viewer, page, site.Other);
        AssertAbsent($"{site.Other}:", filtered);
        AssertAbsent($"/{site.Other}.", filtered);
    }

    [Theory]
    [MemberData(nameof(HtmlPaths))]
    public async Task The_page_is_accessible_and_fits_the_window(string path)
    {
        var tab = await site.GetTabAsync(browser, ViewerOf(Find(path)));
        var earlier = tab.Sins.Count;

        await ShowAsAsync(tab.Page, ColorScheme.Dark, width: 390);
        await tab.Page.GotoAsync($"{site.Console}{site.Own.Resolve(path)}");
        Assert.Equal(IsSignIn(path), IsSignIn(new Uri(tab.Page.Url).Segments[^1]));
        List<string> problems = [.. await AxeRun.CheckAsync(tab.Page)];

        await ShowAsAsync(tab.Page, ColorScheme.Light, width: 1400);
        problems.AddRange(
            await AxeRun.RecheckAsync(tab.Page, "color-contrast", "link-in-text-block")
        );

        foreach (var width in new[] { 1400, 390 })
        {
            await tab.Page.SetViewportSizeAsync(width, 900);
            if (await tab.Page.EvaluateAsync<string?>(FindOverflow) is { } elements)
                problems.Add($"The page is wider than {width} px: {elements}");
        }

        // A page that reloads itself must not keep the silo busy.
        await tab.Page.GotoAsync("about:blank");
        AssertNone(problems.Concat(tab.Sins.Skip(earlier)));
    }

    private static SweptPage Find(string path) => TArea.Pages.Single(page => page.Path == path);

    private static bool IsSignIn(string path) =>
        path.StartsWith("sign-in", StringComparison.Ordinal);

    private static async Task ShowAsAsync(IPage page, ColorScheme scheme, int width)
    {
        await page.EmulateMediaAsync(new() { ColorScheme = scheme });
        await page.SetViewportSizeAsync(width, 900);
    }

    private static void AssertNone(IEnumerable<string> problems)
    {
        var text = string.Join('\n', problems);
        Assert.True(text.Length == 0, text);
    }

    private static void AssertAbsent(string text, string body)
    {
        var at = body.IndexOf(text, StringComparison.OrdinalIgnoreCase);
        if (at >= 0)
            Assert.Fail(
                $"The other project is shown: {body[Math.Max(0, at - 150)..Math.Min(body.Length, at + 100)]}"
            );
    }

    private HttpClient ViewerOf(SweptPage page) => page.IsClusterWide ? site.Root : site.Viewer;

    private static async Task<string> ReadAsync(
        HttpClient viewer,
        SweptPage page,
        SweepProject project
    )
    {
        using var response = await viewer.GetAsync(project.Resolve(page.Path), Token);
        var body = await response.Content.ReadAsStringAsync(Token);
        if (response.StatusCode != page.Status)
            Assert.Fail(
                $"{response.RequestMessage!.RequestUri} returned {response.StatusCode}: {PageMarkup.Parse(body).QuerySelector("[data-error]")?.TextContent}"
            );

        // After a redirect to the sign-in page, every check would pass.
        Assert.Equal(
            IsSignIn(page.Path),
            IsSignIn(response.RequestMessage!.RequestUri!.Segments[^1])
        );
        return body;
    }

    private async Task AssertDeniedAsync(string path)
    {
        using var response = await site.Viewer.GetAsync(path, Token);

        Assert.Contains(
            response.StatusCode,
            new[] { HttpStatusCode.Forbidden, HttpStatusCode.NotFound }
        );
        AssertAbsent($"{site.Other}:", await response.Content.ReadAsStringAsync(Token));
    }
}
