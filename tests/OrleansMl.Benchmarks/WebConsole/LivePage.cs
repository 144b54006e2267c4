using System.Net;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansMl.Benchmarks.WebConsole;

/// <summary>
/// A signed-in viewer of a live page. It exchanges the same messages with the silo as a visible browser tab does, but draws nothing,
/// so a hundred of them leave the CPU to the silo.
/// </summary>
internal sealed partial class LivePage : IAsyncDisposable
{
    private const long Invocation = 1;
    private const long Completion = 3;
    private const long Ping = 6;

    private readonly CookieContainer _cookies = new();
    private readonly ClientWebSocket _socket = new();
    private readonly SemaphoreSlim _sending = new(1);
    private readonly CancellationTokenSource _closing = new();
    private readonly HttpClientHandler _handler;
    private readonly HttpClient _http;
    private Task _following = Task.CompletedTask;
    private string? _circuit;
    private int _updates;

    public LivePage(Uri silo)
    {
        _handler = new HttpClientHandler
        {
            CookieContainer = _cookies,
            CheckCertificateRevocationList = true,
        };
        _http = new HttpClient(_handler) { BaseAddress = new Uri(silo, "console/") };
    }

    /// <summary>The number of renders so far that showed the page as live.</summary>
    /// <exception cref="InvalidOperationException">The connection has ended.</exception>
    public int Updates =>
        _following.IsCompleted
            ? throw new InvalidOperationException(
                "A page lost its connection.",
                _following.Exception
            )
            : Volatile.Read(ref _updates);

    /// <summary>Signs in if there is a key, loads a page below the console's root, and connects its live parts.</summary>
    public async Task OpenAsync(string page, string? key, CancellationToken token)
    {
        if (key is not null)
            await SignInAsync(key, token);

        var html = await _http.GetStringAsync(Relative(page), token);

        var negotiated = await PostAsync("_blazor/negotiate?negotiateVersion=1", token);
        var connection = JsonSerializer
            .Deserialize<JsonElement>(negotiated)
            .GetProperty("connectionToken");
        _socket.Options.Cookies = _cookies;
        await _socket.ConnectAsync(
            new Uri($"ws://{_http.BaseAddress!.Authority}/console/_blazor?id={connection}"),
            token
        );
        await _socket.SendAsync(
            "{\"protocol\":\"blazorpack\",\"version\":1}\u001e"u8.ToArray(),
            WebSocketMessageType.Text,
            endOfMessage: true,
            token
        );
        await ReceiveAsync(token);

        var state = PersistedState().Match(html).Groups["value"].Value;
        var address = new Uri(_http.BaseAddress, page).ToString();
        await InvokeAsync(
            "start",
            "StartCircuit",
            _http.BaseAddress.ToString(),
            address,
            "[]",
            state
        );
        while (_circuit is null)
            await AnswerAsync(token);

        var operations = Marker()
            .Matches(html)
            .Select(
                (marker, index) =>
                    $$"""{"type":"add","ssrComponentId":{{index + 1}},"marker":{{marker.Groups["value"].Value}}}"""
            );
        await InvokeAsync(
            null,
            "UpdateRootComponents",
            $$"""{"batchId":1,"operations":[{{string.Join(',', operations)}}]}""",
            state
        );
        _following = Task.WhenAny(FollowAsync(_closing.Token), PingAsync(_closing.Token)).Unwrap();
    }

    public async ValueTask DisposeAsync()
    {
        // Without this request, which a browser sends when it leaves, the silo would keep the page for a reconnection.
        if (_circuit is not null)
            await PostAsync("_blazor/disconnect", CancellationToken.None, ("circuitId", _circuit));

        await _closing.CancelAsync();
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _socket.Dispose();
        _http.Dispose();
        _handler.Dispose();
        _closing.Dispose();
        _sending.Dispose();
    }

    private async Task SignInAsync(string key, CancellationToken token)
    {
        var form = await _http.GetStringAsync(Relative("sign-in"), token);
        await PostAsync(
            "sign-in",
            token,
            ("key", key),
            ("__RequestVerificationToken", FormToken().Match(form).Groups["value"].Value)
        );
    }

    private async Task FollowAsync(CancellationToken token)
    {
        while (true)
            await AnswerAsync(token);
    }

    private async Task PingAsync(CancellationToken token)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(15));
        while (await timer.WaitForNextTickAsync(token))
            await SendAsync(Ping);
    }

    private async Task AnswerAsync(CancellationToken token)
    {
        foreach (var message in HubMessages.Read(await ReceiveAsync(token)))
        {
            switch (message)
            {
                case [
                    Invocation,
                    _,
                    _,
                    "JS.RenderBatch",
                    object?[]
                    and [long batch, byte[] content],
                    ..,
                ]:
                    if (content.AsSpan().IndexOf("Live, as of"u8) >= 0)
                        Interlocked.Increment(ref _updates);
                    await InvokeAsync(null, "OnRenderCompleted", batch, null);
                    break;
                case [
                    Invocation,
                    _,
                    _,
                    "JS.BeginInvokeJS",
                    object?[]
                    and [long call and not 0, ..],
                    ..,
                ]:
                    await InvokeAsync(
                        null,
                        "EndInvokeJSFromDotNet",
                        call,
                        true,
                        $"[{call},true,null]"
                    );
                    break;
                case [Invocation, _, _, "JS.Error", object?[] and [var error], ..]:
                    throw new InvalidOperationException($"The silo ended a live page: {error}");
                case [Completion, _, "start", _, string circuit]:
                    _circuit = circuit;
                    break;
            }
        }
    }

    private Task InvokeAsync(string? id, string method, params object?[] arguments) =>
        SendAsync(Invocation, HubMessages.NoHeaders, id, method, arguments, Array.Empty<object>());

    private async Task SendAsync(params object?[] fields)
    {
        await _sending.WaitAsync(_closing.Token);
        try
        {
            await _socket.SendAsync(
                HubMessages.Write(fields),
                WebSocketMessageType.Binary,
                endOfMessage: true,
                _closing.Token
            );
        }
        finally
        {
            _sending.Release();
        }
    }

    private async Task<byte[]> ReceiveAsync(CancellationToken token)
    {
        using var message = new MemoryStream();
        var buffer = new byte[16 * 1024];
        WebSocketReceiveResult received;
        do
        {
            received = await _socket.ReceiveAsync(buffer, token);
            await message.WriteAsync(buffer.AsMemory(0, received.Count), token);
        } while (!received.EndOfMessage);

        return message.ToArray();
    }

    private async Task<string> PostAsync(
        string path,
        CancellationToken token,
        params (string Name, string Value)[] fields
    )
    {
        using var form = new FormUrlEncodedContent(fields.ToDictionary());
        using var response = await _http.PostAsync(Relative(path), form, token);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(token);
    }

    private static Uri Relative(string path) => new(path, UriKind.Relative);

    [GeneratedRegex(
        "name=\"__RequestVerificationToken\" value=\"(?<value>[^\"]+)",
        RegexOptions.NonBacktracking
    )]
    private static partial Regex FormToken();

    [GeneratedRegex(
        "<!--Blazor:(?<value>\\{\"type\":\"server\".*?\\})-->",
        RegexOptions.NonBacktracking
    )]
    private static partial Regex Marker();

    [GeneratedRegex(
        "<!--Blazor-Server-Component-State:(?<value>.*?)-->",
        RegexOptions.NonBacktracking
    )]
    private static partial Regex PersistedState();
}
