using System.Net;

namespace OrleansMl.Cases.Tests.Devices;

/// <summary>Halves each download's first response, and goes offline after delivering each new message, whose response is lost.</summary>
internal sealed class BreakingNetwork() : DelegatingHandler(new SocketsHttpHandler())
{
    private readonly HashSet<Uri> _seen = [];

    public bool IsOffline { get; set; }

    /// <summary>The last path segment of each message whose response was lost.</summary>
    public List<string> Lost { get; } = [];

    public int ResumedDownloads { get; private set; }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        if (IsOffline)
            throw Offline();

        var address = request.RequestUri!;
        var response = await base.SendAsync(request, cancellationToken);
        if (response.StatusCode is HttpStatusCode.PartialContent)
            ResumedDownloads++;
        if (
            (request.Method != HttpMethod.Put && address.Segments[^2] != "files/")
            || !_seen.Add(address)
        )
            return response;

        IsOffline = true;
        if (request.Method == HttpMethod.Put)
        {
            Lost.Add(address.Segments[^1]);
            response.Dispose();
            throw Offline();
        }

        var file = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        response.Content = new ByteArrayContent(file, 0, file.Length / 2);
        return response;
    }

    // The transport does not retry this kind of error, so the test does not wait for its back-off.
    private static HttpRequestException Offline() =>
        new(HttpRequestError.SecureConnectionError, "no network");
}
