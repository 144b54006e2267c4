namespace OrleansMl.DeviceDriver;

/// <summary>An app's own transport, which adds the headers of its sign-in.</summary>
internal sealed class SignedTransport(IReadOnlyDictionary<string, string> headers)
    : HttpClientHandler
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        foreach (var (name, value) in headers)
            request.Headers.Add(name, value);
        return base.SendAsync(request, cancellationToken);
    }
}
