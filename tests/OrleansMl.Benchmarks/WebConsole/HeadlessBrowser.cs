using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text.Json;

namespace OrleansMl.Benchmarks.WebConsole;

/// <summary>One tab of headless Chromium, driven through the DevTools protocol. It resolves no host names, so pages reach only the loopback address.</summary>
internal sealed class HeadlessBrowser(Process process) : IAsyncDisposable
{
    // Resolves after the first frame that has all the texts. The clock starts with the navigation.
    private const string WaitForTexts = """
        texts => new Promise(resolve => {
            const check = () => {
                const shown = document.body?.textContent ?? "";
                const missing = texts.find(text => !shown.includes(text));
                if (missing === undefined)
                    requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
                else if (performance.now() > 120000)
                    resolve(missing);
                else
                    setTimeout(check, 10);
            };
            check();
        })
        """;

    private readonly ClientWebSocket _socket = new();
    private int _lastId;

    public static bool IsInstalled => Programs.IsInstalled(Program);

    private static string Program =>
        Environment.GetEnvironmentVariable("OML_TEST_CHROMIUM") ?? "chromium-headless-shell";

    /// <summary>Starts the program in <c>OML_TEST_CHROMIUM</c>, or else Debian's <c>chromium-headless-shell</c>.</summary>
    /// <exception cref="InvalidOperationException">The browser exited.</exception>
    public static async Task<HeadlessBrowser> StartAsync(string folder, CancellationToken token)
    {
        string[] arguments =
        [
            Program,
            "--headless",
            "--disable-gpu",
            "--disable-dev-shm-usage",
            "--disable-background-networking",
            "--disable-component-update",
            "--no-first-run",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
            "--remote-debugging-port=0",
            "--window-size=1400,1100",
            $"--user-data-dir={folder}",
            // Chromium's sandbox does not start for root.
            .. Environment.IsPrivilegedProcess ? ["--no-sandbox"] : Array.Empty<string>(),
            "about:blank",
        ];
        var log = Path.Combine(folder, "browser.log");
        var browser = new HeadlessBrowser(
            Process.Start("/bin/sh", ["-c", "exec \"$@\" >\"$0\" 2>&1", log, .. arguments])
        );
        try
        {
            await browser.ConnectAsync(Path.Combine(folder, "DevToolsActivePort"), log, token);
            return browser;
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens a page and returns the milliseconds until it shows all of some texts.</summary>
    /// <exception cref="InvalidOperationException">A text did not appear within two minutes.</exception>
    public async Task<double> TimeAsync(
        string url,
        IReadOnlyList<string> texts,
        CancellationToken token
    )
    {
        await CallAsync("Page.navigate", new { url }, token);
        var expression = $"({WaitForTexts})({JsonSerializer.Serialize(texts)})";
        var response = await CallAsync(
            "Runtime.evaluate",
            new { expression, awaitPromise = true },
            token
        );

        var result = response.GetProperty("result").GetProperty("value");
        return result.ValueKind == JsonValueKind.Number
            ? result.GetDouble()
            : throw new InvalidOperationException($"The page {url} never showed '{result}'.");
    }

    /// <summary>Leaves the page, which stops its scripts. The browser's cache is kept.</summary>
    public Task LeaveAsync(CancellationToken token) => TimeAsync("about:blank", [], token);

    public async Task SaveScreenshotAsync(string path, CancellationToken token)
    {
        var response = await CallAsync("Page.captureScreenshot", new { }, token);
        await File.WriteAllBytesAsync(
            path,
            response.GetProperty("data").GetBytesFromBase64(),
            token
        );
    }

    public async ValueTask DisposeAsync()
    {
        _socket.Dispose();
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private async Task ConnectAsync(string portFile, string log, CancellationToken token)
    {
        using var http = new HttpClient();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!process.HasExited && await timer.WaitForNextTickAsync(token))
        {
            if (
                !File.Exists(portFile)
                || await File.ReadAllLinesAsync(portFile, token) is not [var port, _]
            )
                continue;

            var tabs = await http.GetFromJsonAsync<JsonElement[]>(
                new Uri($"http://127.0.0.1:{port}/json/list"),
                token
            );
            foreach (var tab in tabs!.Where(tab => tab.GetProperty("type").ValueEquals("page")))
            {
                var address = new Uri(tab.GetProperty("webSocketDebuggerUrl").GetString()!);
                await _socket.ConnectAsync(address, token);
                return;
            }
        }

        throw new InvalidOperationException(
            $"Chromium did not start. Install chromium-headless-shell, or name the program in OML_TEST_CHROMIUM.\n{string.Join('\n', File.ReadLines(log).TakeLast(10))}"
        );
    }

    private async Task<JsonElement> CallAsync(
        string method,
        object parameters,
        CancellationToken token
    )
    {
        var id = ++_lastId;
        var request = JsonSerializer.SerializeToUtf8Bytes(
            new
            {
                id,
                method,
                @params = parameters,
            }
        );
        await _socket.SendAsync(request, WebSocketMessageType.Text, endOfMessage: true, token);

        while (true)
        {
            var message = await ReceiveAsync(token);
            if (!message.TryGetProperty("id", out var answered) || answered.GetInt32() != id)
                continue;

            return message.TryGetProperty("result", out var result)
                ? result
                : throw new InvalidOperationException($"{method} failed: {message}");
        }
    }

    private async Task<JsonElement> ReceiveAsync(CancellationToken token)
    {
        using var message = new MemoryStream();
        var buffer = new byte[16 * 1024];
        WebSocketReceiveResult received;
        do
        {
            received = await _socket.ReceiveAsync(buffer, token);
            await message.WriteAsync(buffer.AsMemory(0, received.Count), token);
        } while (!received.EndOfMessage);

        return JsonSerializer.Deserialize<JsonElement>(message.ToArray());
    }
}
