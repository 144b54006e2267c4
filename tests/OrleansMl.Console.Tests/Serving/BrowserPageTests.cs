using Microsoft.Playwright;
using OrleansMl.Console.Tests.Operations;

namespace OrleansMl.Console.Tests.Serving;

/// <summary>The script of docs/guides/clients/browser.md, as printed but for the address, in a page of another site.</summary>
public sealed class BrowserPageTests(ConsoleWorld world, Browser browser) : IDisposable
{
    private const string Ask = """
        async key => {
            const { predict } = await import("/predict.js");
            return (await predict("moons", { x: 0.5, y: -0.5 }, key)).label;
        }
        """;

    private readonly string _site = Directory.CreateTempSubdirectory("oml-site-").FullName;

    public void Dispose() => Directory.Delete(_site, recursive: true);

    [Fact]
    public async Task A_page_from_another_origin_can_predict_and_read_errors()
    {
        var cancel = TestContext.Current.CancellationToken;
        var page = await File.ReadAllTextAsync(
            Path.Combine(OtherProgram.Root, "docs", "guides", "clients", "browser.md"),
            cancel
        );
        var script = page.Split("```js\n")[1].Split("```")[0];
        Assert.Contains("http://127.0.0.1:8080", script, StringComparison.Ordinal);
        await File.WriteAllTextAsync(
            Path.Combine(_site, "predict.js"),
            script.Replace("http://127.0.0.1:8080", world.Silo.Url, StringComparison.Ordinal),
            cancel
        );
        await File.WriteAllTextAsync(Path.Combine(_site, "index.html"), "<!doctype html>", cancel);
        await using var site = OtherProgram.Start(
            "/usr/bin/python3",
            "-u",
            "-m",
            "http.server",
            "0",
            "--bind",
            "127.0.0.1",
            "--directory",
            _site
        );
        // Serving HTTP on 127.0.0.1 port 40123 (http://127.0.0.1:40123/) ...
        var address = (await site.Output.ReadLineAsync(cancel))!.Split('(', ')')[1].TrimEnd('/');
        await using var tab = await browser.OpenAsync(address);
        await tab.Page.GotoAsync("/");

        Assert.Contains(
            await tab.Page.EvaluateAsync<string>(Ask, ConsoleWorld.Key),
            new[] { "upper", "lower" }
        );
        var rejected = await Assert.ThrowsAsync<PlaywrightException>(() =>
            tab.Page.EvaluateAsync<string>(Ask, "another")
        );
        Assert.Contains("unauthorized: ", rejected.Message, StringComparison.Ordinal);
    }
}
