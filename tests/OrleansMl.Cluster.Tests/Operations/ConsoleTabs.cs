using System.Diagnostics;
using System.Net;
using System.Text.Json;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary>A headless browser that opens and closes console pages.</summary>
internal sealed class ConsoleTabs : IAsyncDisposable
{
    private static readonly string[] Programs =
    [
        "/usr/bin/chromium-headless-shell",
        "/usr/bin/chromium",
        "/usr/bin/google-chrome",
    ];
    private readonly Process _browser;
    private readonly string _folder;
    private readonly HttpClient _http;

    private ConsoleTabs(Process browser, string folder, HttpClient http) =>
        (_browser, _folder, _http) = (browser, folder, http);

    public static async Task<ConsoleTabs> StartAsync(CancellationToken cancellationToken)
    {
        var program = Programs.FirstOrDefault(File.Exists)
            ?? throw new InvalidOperationException(
                $"Chromium is missing: looked for {string.Join(", ", Programs)}. Install Debian's package chromium-headless-shell."
            );
        var folder = Directory.CreateTempSubdirectory("oml-browser-").FullName;
        var browser = Process.Start(
            new ProcessStartInfo(
                program,
                [
                    "--headless=new",
                    "--disable-gpu",
                    "--disable-dev-shm-usage",
                    // The sandbox does not work as root, which is the user in containers.
                    .. Environment.UserName == "root" ? ["--no-sandbox"] : Array.Empty<string>(),
                    $"--user-data-dir={folder}",
                    "--remote-debugging-port=0",
                    "about:blank",
                ]
            )
            {
                RedirectStandardError = true,
                RedirectStandardOutput = true,
                UseShellExecute = false,
            }
        )!;
        const string said = "DevTools listening on ";
        while (await browser.StandardError.ReadLineAsync(cancellationToken) is { } line)
        {
            if (!line.StartsWith(said, StringComparison.Ordinal))
                continue;
            // Drain the pipe, or the browser would block.
            _ = browser.StandardError.ReadToEndAsync(CancellationToken.None);
            var address = new Uri(line[said.Length..]);
            return new ConsoleTabs(
                browser,
                folder,
                new HttpClient { BaseAddress = new Uri($"http://{address.Authority}/") }
            );
        }
        throw new InvalidOperationException("The browser ended before it listened.");
    }

    /// <summary>Opens a page for a time.</summary>
    public async Task LookAsync(Uri page, TimeSpan time, CancellationToken cancellationToken)
    {
        using var opened = await _http.PutAsync(
            new Uri($"json/new?{WebUtility.UrlEncode(page.ToString())}", UriKind.Relative),
            null,
            cancellationToken
        );
        using var tab = JsonDocument.Parse(
            await opened.Content.ReadAsStringAsync(cancellationToken)
        );
        await Task.Delay(time, TimeProvider.System, cancellationToken);
        await _http.GetStringAsync(
            new Uri(
                $"json/close/{tab.RootElement.GetProperty("id").GetString()}",
                UriKind.Relative
            ),
            cancellationToken
        );
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        _browser.Kill(entireProcessTree: true);
        await _browser.WaitForExitAsync(CancellationToken.None);
        _browser.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
