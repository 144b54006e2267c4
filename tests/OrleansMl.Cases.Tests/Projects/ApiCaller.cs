using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Projects;

/// <summary>Calls a silo with one API key, over HTTP or through the command line.</summary>
public sealed class ApiCaller(HttpClient http, string key)
{
    public string Key => key;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Runs <c>oml</c> with the key; arguments are separated by spaces.</summary>
    public Task<OmlRun> OmlAsync(string line) =>
        CasesSilo.OmlAt($"{http.BaseAddress}", [.. line.Split(' '), "--api-key", key]);

    /// <summary>Sends a request such as <c>POST runs</c>. A body that starts with <c>{"</c> is JSON, any other is YAML.</summary>
    public async Task<(HttpStatusCode Status, string Body)> SendAsync(
        string request,
        string? body = null
    )
    {
        var parts = request.Split(' ');
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), $"api/v1/{parts[1]}");
        message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        if (body is not null)
            message.Content = new StringContent(
                body,
                Encoding.UTF8,
                body.StartsWith("{\"", StringComparison.Ordinal)
                    ? "application/json"
                    : "application/yaml"
            );

        using var response = await http.SendAsync(message, Token);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }

    /// <summary>Sends a request that must succeed, and returns its JSON response.</summary>
    public async Task<JsonElement> SucceedAsync(string request, string? body = null)
    {
        var (status, text) = await SendAsync(request, body);
        Assert.True((int)status < 300, $"{request} {body}: expected success, got {status} {text}");
        return JsonSerializer.Deserialize<JsonElement>(text.Length == 0 ? "{}" : text);
    }

    /// <summary>Sends a request that must fail with a status, and with an error that contains a reason.</summary>
    public async Task FailAsync(
        HttpStatusCode expected,
        string reason,
        string request,
        string? body = null
    )
    {
        var (status, text) = await SendAsync(request, body);
        Assert.True(
            status == expected
                && $"{JsonSerializer.Deserialize<JsonElement>(text).GetProperty("error")}".Contains(
                    reason,
                    StringComparison.Ordinal
                ),
            $"{request} {body}: expected {expected} with '{reason}', got {status} {text}"
        );
    }

    /// <summary>Waits until a task such as <c>work/ID</c> or <c>jobs/ID</c> has ended, and returns it.</summary>
    public async Task<JsonElement> WaitAsync(string path)
    {
        var task = await SucceedAsync($"GET {path}");
        while ($"{task.GetProperty("phase")}".ToUpperInvariant() is "QUEUED" or "RUNNING")
            task = await SucceedAsync($"GET {path}?seen={task.GetProperty("revision")}");
        return task;
    }
}
