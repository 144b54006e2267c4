using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client.Endpoints;

/// <summary>Gets the cluster's list of gateways from the first endpoint that returns it.</summary>
/// <param name="http">The HTTP invoker that sends the requests, which this class does not dispose.</param>
/// <param name="isGrpc">Whether the endpoints are gRPC endpoints, which use HTTP/2 only.</param>
/// <param name="isSecure">Whether to accept only https addresses, so that the API key is never sent unencrypted.</param>
/// <param name="apiKey">The API key for gateways that require authentication.</param>
/// <param name="limit">The timeout per endpoint.</param>
internal sealed class ClusterEndpoints(
    HttpMessageInvoker http,
    bool isGrpc,
    bool isSecure,
    string? apiKey,
    TimeSpan limit,
    TimeProvider time
) : IEndpointSource
{
    public async Task<IReadOnlyList<Uri>> ListAsync(
        IReadOnlyList<Uri> known,
        CancellationToken cancellationToken
    )
    {
        foreach (var endpoint in known)
        {
            using var timeout = new CancellationTokenSource(limit, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(
                timeout.Token,
                cancellationToken
            );
            try
            {
                if (await QueryAsync(endpoint, either.Token) is { Count: > 0 } found)
                    return found;
            }
            catch (Exception e)
                when (e is HttpRequestException or IOException or JsonException
                    || (
                        e is OperationCanceledException
                        && !cancellationToken.IsCancellationRequested
                    )
                )
            {
                // Try the next endpoint. If all fail, the previous list is kept.
                continue;
            }
        }
        return [];
    }

    private async Task<IReadOnlyList<Uri>> QueryAsync(
        Uri endpoint,
        CancellationToken cancellationToken
    )
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Get,
            new Uri(endpoint, "api/v1/gateways")
        );
        if (isGrpc)
        {
            request.Version = HttpVersion.Version20;
            request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        }
        if (!string.IsNullOrEmpty(apiKey))
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", apiKey);
        using var response = await http.SendAsync(request, cancellationToken);
        if (!response.IsSuccessStatusCode)
            return [];
        var gateways = await JsonSerializer.DeserializeAsync(
            await response.Content.ReadAsStreamAsync(cancellationToken),
            TransportJson.Default.GatewayEndpointArray,
            cancellationToken
        );
        return
        [
            .. (gateways ?? [])
                .Select(gateway => isGrpc ? gateway.GrpcUrl : gateway.Url)
                .Where(url => Uri.IsWellFormedUriString(url, UriKind.Absolute))
                .Select(url => new Uri(url!))
                .Where(url => !isSecure || url.Scheme == "https"),
        ];
    }
}
