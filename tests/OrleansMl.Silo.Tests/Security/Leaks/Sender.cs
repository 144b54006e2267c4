using System.Buffers.Binary;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Silo.Tests.Security.Projects;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>Sends requests to the silo with one key, over every protocol.</summary>
internal sealed partial class Sender(ProjectSilo silo, string key, string clusterToken)
    : IDisposable
{
    public const string Form = "application/x-www-form-urlencoded";
    public const string Multipart = "multipart/form-data";

    /// <summary>How long a stream that never ends is read after its first part.</summary>
    private static readonly TimeSpan StreamTime = TimeSpan.FromMilliseconds(100);

    private readonly HttpClient _http = new(
        new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false }
    )
    {
        BaseAddress = silo.Silo.Http,
        DefaultRequestHeaders = { Authorization = new("Bearer", key) },
    };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<Sender> CreateAsync(ProjectSilo silo, string key)
    {
        using var client = silo.ClientOf(key);
        var sender = new Sender(
            silo,
            key,
            (await client.Tokens.IssueAsync(new ClusterTokenRequest(), Token)).Token
        );
        var page = await sender._http.GetStringAsync(
            new Uri("/console/sign-in", UriKind.Relative),
            Token
        );
        sender._http.DefaultRequestHeaders.Add(
            "RequestVerificationToken",
            FormToken().Match(page).Groups[1].Value
        );
        return sender;
    }

    public void Dispose() => _http.Dispose();

    public Task<Response> SendAsync(Endpoint endpoint, Request request) =>
        endpoint.Protocol switch
        {
            Protocol.Grain => CallGrainAsync(endpoint, request),
            Protocol.Grpc => CallGrpcAsync(endpoint, request),
            _ => SendAsync(endpoint.Verb, request),
        };

    /// <summary>Sends a request such as <c>PUT topics/a</c>, whose path is below <c>/api/v1</c> unless it starts with a slash.</summary>
    public Task<Response> SendAsync(string line, string body = "", string? contentType = null)
    {
        var parts = line.Split(' ');
        var address = parts[1].StartsWith('/') ? parts[1] : $"/api/v1/{parts[1]}";
        return SendAsync(
            parts[0],
            new Request(address, body, contentType ?? Samples.ContentTypeOf(body))
        );
    }

    public async Task<JsonNode> SucceedAsync(
        string line,
        string body = "",
        string? contentType = null
    )
    {
        var response = await SendAsync(line, body, contentType);
        Assert.True(response.IsAccepted, $"{line}: {response.Status} {response.Text}");
        return JsonNode.Parse(response.Bytes.Length == 0 ? "{}" : response.Text)!;
    }

    private async Task<Response> SendAsync(string verb, Request request)
    {
        using var message = new HttpRequestMessage(new HttpMethod(verb), request.Address);
        message.Content = request.ContentType switch
        {
            null => null,
            Multipart => new MultipartFormDataContent
            {
                { new StringContent(request.Body), "files", "rows.csv" },
            },
            _ => new StringContent(request.Body, Encoding.UTF8, request.ContentType),
        };
        using var response = await _http.SendAsync(
            message,
            HttpCompletionOption.ResponseHeadersRead,
            Token
        );
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        if (response.Content.Headers.ContentType?.MediaType is "text/event-stream")
            limit.CancelAfter(StreamTime);

        using var bytes = new MemoryStream();
        try
        {
            await response.Content.CopyToAsync(bytes, limit.Token);
        }
        catch (OperationCanceledException) when (!Token.IsCancellationRequested) { }
        return new(
            response.StatusCode < HttpStatusCode.BadRequest,
            $"{(int)response.StatusCode}",
            bytes.ToArray()
        );
    }

    private async Task<Response> CallGrpcAsync(Endpoint endpoint, Request request)
    {
        var payload = endpoint.Message is null
            ? []
            : JsonParser.Default.Parse(request.Body, endpoint.Message).ToByteArray();
        byte[] frame = [0, 0, 0, 0, 0, .. payload];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), payload.Length);
        using var message = new HttpRequestMessage(
            HttpMethod.Post,
            new Uri(silo.Silo.Grpc, request.Address)
        )
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(frame)
            {
                Headers = { ContentType = new("application/grpc") },
            },
        };
        using var response = await _http.SendAsync(
            message,
            HttpCompletionOption.ResponseHeadersRead,
            Token
        );
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        if (endpoint.Name.EndsWith("/Watch", StringComparison.Ordinal))
            limit.CancelAfter(StreamTime);

        using var bytes = new MemoryStream();
        try
        {
            await response.Content.CopyToAsync(bytes, limit.Token);
        }
        catch (OperationCanceledException) when (!Token.IsCancellationRequested) { }
        var headers = $"{response.Headers}{response.TrailingHeaders}";
        return new(
            headers.Contains("grpc-status: 0", StringComparison.Ordinal),
            "gRPC",
            [.. Encoding.UTF8.GetBytes(headers), .. bytes.ToArray()]
        );
    }

    private async Task<Response> CallGrainAsync(Endpoint endpoint, Request request)
    {
        var method = endpoint.GrainMethod!;
        var values = JsonNode.Parse(request.Body)!;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Token);
        List<object?> results = [];
        try
        {
            var arguments = method
                .GetParameters()
                .Select(parameter =>
                    parameter.ParameterType == typeof(CancellationToken)
                        ? limit.Token
                        : values[parameter.Name!]
                            .Deserialize(parameter.ParameterType, ContractsJson.Options)
                );
            RequestContext.Set(GrainCallHeaders.Token, clusterToken);
            var call = method.Invoke(
                silo.Grains.GetGrain(method.DeclaringType!, request.Address),
                [.. arguments]
            )!;
            if (call is IAsyncEnumerable<object> stream)
            {
                await foreach (var item in stream.WithCancellation(limit.Token))
                {
                    results.Add(item);
                    limit.CancelAfter(StreamTime);
                }
            }
            else
            {
                var task =
                    call as Task ?? (Task)call.GetType().GetMethod("AsTask")!.Invoke(call, [])!;
                await task;
                results.Add(
                    method.ReturnType.IsGenericType
                        ? task.GetType().GetProperty("Result")!.GetValue(task)
                        : ""
                );
            }
        }
        catch (Exception error) when (!Token.IsCancellationRequested)
        {
            if (results.Count == 0)
                return new(false, error.GetType().Name, Encoding.UTF8.GetBytes(error.Message));
        }
        // The wire format has every field, also those that JSON leaves out.
        var bytes = silo.Silo.Services.GetRequiredService<Serializer>().SerializeToArray(results);
        return new(results is not [null], "returned", bytes);
    }

    [GeneratedRegex("RequestVerificationToken\"[^>]* value=\"([^\"]+)\"")]
    private static partial Regex FormToken();
}
