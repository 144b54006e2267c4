using System.Buffers.Text;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Federated;

/// <summary>A device with a task, whose connections break where a test wants.</summary>
internal sealed class RawDevice : IDisposable
{
    private readonly HttpClient _http;
    private readonly string _token;
    private readonly string _task;

    private RawDevice(HttpClient http, string token, string task) =>
        (_http, _token, _task) = (http, token, task);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Registers it and asks until it has work.</summary>
    public static async Task<RawDevice> BeginAsync(Uri url, string job)
    {
        var http = new HttpClient { BaseAddress = url };
        try
        {
            var registered = await PostAsync<DeviceRegistered>(
                http,
                "devices",
                new DeviceRegistration
                {
                    Secret = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32)),
                }
            );
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
                "Bearer",
                registered.Token
            );
            while (true)
            {
                var work = await PostAsync<CheckInResponse>(
                    http,
                    "check-in",
                    new CheckInRequest { Job = job, WaitSeconds = 10 }
                );
                if (work.Task is { } task)
                    return new RawDevice(http, registered.Token, task);
            }
        }
        catch
        {
            http.Dispose();
            throw;
        }
    }

    /// <summary>Downloads the weights, or only their first bytes.</summary>
    public async Task FetchWeightsAsync(int? bytes = null)
    {
        using var answer = await _http.GetAsync(
            $"fl/v1/tasks/{_task}/weights",
            HttpCompletionOption.ResponseHeadersRead,
            Token
        );
        answer.EnsureSuccessStatusCode();
        await using var weights = await answer.Content.ReadAsStreamAsync(Token);
        if (bytes is { } some)
            await weights.ReadExactlyAsync(new byte[some], Token);
        else
            await weights.CopyToAsync(Stream.Null, Token);
    }

    /// <summary>Starts an upload and closes the connection after the given number of bytes.</summary>
    /// <param name="asPart">Whether the upload is resumable. If so, the connection closes once all sent bytes are on the gateway's disk.</param>
    /// <param name="answered">Whether the connection breaks when the answer begins.</param>
    public async Task BreakOffAsync(byte[] update, int bytes, bool asPart, bool answered = false)
    {
        using var connection = await RawClient.ConnectAsync(_http.BaseAddress!, Token);
        var range = asPart
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"Content-Range: bytes 0-{update.Length - 1}/{update.Length}\r\n"
            )
            : "";
        await connection.SendAsync(
            string.Create(
                CultureInfo.InvariantCulture,
                $"PUT /{Path(update)} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {_token}\r\nContent-Length: {update.Length}\r\n{range}\r\n"
            ),
            Token
        );
        await connection.SendAsync(update.AsMemory(0, bytes), Token);
        if (answered)
            await connection.ReadSomeAsync(1, Token);
        else if (asPart && bytes < update.Length)
            // Data in the gateway's buffers may be lost when the connection closes.
            while (await ReceivedAsync(update) != bytes)
                await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Token);
    }

    public Task<HttpResponseMessage> SendAsync(byte[] update) => SendAsync(update, from: null);

    /// <summary>Resumes an upload from the gateway's offset until it gets a response.</summary>
    public async Task<HttpResponseMessage> ContinueAsync(byte[] update)
    {
        while (true)
        {
            try
            {
                var answer = await SendAsync(update, await ReceivedAsync(update));
                if (answer.StatusCode != HttpStatusCode.RequestedRangeNotSatisfiable)
                    return answer;
                answer.Dispose();
            }
            catch (HttpRequestException error) when (error.InnerException is IOException)
            {
                // A rejection during the upload may appear as a closed connection.
            }
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<HttpResponseMessage> SendAsync(byte[] update, int? from)
    {
        using var content = new ByteArrayContent(update, from ?? 0, update.Length - (from ?? 0));
        if (from is { } first)
            content.Headers.ContentRange =
                first == update.Length
                    ? new ContentRangeHeaderValue(update.Length)
                    : new ContentRangeHeaderValue(first, update.Length - 1, update.Length);
        return await _http.PutAsync(Path(update), content, Token);
    }

    private async Task<int> ReceivedAsync(byte[] update)
    {
        using var ask = new HttpRequestMessage(HttpMethod.Head, Path(update));
        using var answer = await _http.SendAsync(ask, Token);
        answer.EnsureSuccessStatusCode();
        return int.Parse(
            answer.Headers.GetValues("OML-Received").Single(),
            CultureInfo.InvariantCulture
        );
    }

    private string Path(byte[] update) =>
        $"fl/v1/tasks/{_task}/update?sha256={ArtifactId.Of(update)}";

    private static async Task<T> PostAsync<T>(HttpClient http, string path, object body)
    {
        using var answer = await http.PostAsJsonAsync(
            $"fl/v1/{path}",
            body,
            ContractsJson.Options,
            Token
        );
        var text = await answer.Content.ReadAsStringAsync(Token);
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonSerializer.Deserialize<T>(text, ContractsJson.Options)!;
    }
}
