namespace OrleansMl.Console.Tests.Operations;

/// <summary>Shows that the browser checks of the page sweep can fail.</summary>
public sealed class AccessibilityTests(ConsoleWorld world, Browser browser)
{
    [Fact]
    public async Task The_accessibility_check_detects_a_violation()
    {
        await using var tab = await browser.OpenAsync(world.Empty.Url);
        await tab.Page.GotoAsync("/console/models");
        await tab.Page.EvaluateAsync("document.documentElement.removeAttribute('lang')");

        Assert.Contains(await AxeRun.CheckAsync(tab.Page), violation =>
            violation.StartsWith("html-has-lang ", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task The_check_for_cross_origin_requests_detects_a_violation()
    {
        await using var tab = await browser.OpenAsync(world.Empty.Url);
        await tab.Page.GotoAsync("/console/models");
        await tab.Page.EvaluateAsync(
            "new Promise(done => { const script = document.createElement('script'); script.onerror = done; script.src = 'http://127.0.0.1:1/x.js'; document.head.append(script); })"
        );

        Assert.NotEmpty(tab.Sins);
    }
}
