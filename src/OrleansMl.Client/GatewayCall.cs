namespace OrleansMl.Client;

/// <summary>
/// One gateway call, which may take several attempts. The call is read-only or carries an idempotency key, unless
/// <see cref="IsRepeatable"/> is false.
/// </summary>
/// <param name="Path">The path and query relative to the endpoint, without a leading slash.</param>
internal sealed record GatewayCall(HttpMethod Method, string Path)
{
    /// <summary>A function that creates the body for each attempt, or null if the call has no body.</summary>
    public Func<HttpContent>? Content { get; init; }

    /// <summary>The media type that the response should have.</summary>
    public string Accept { get; init; } = "application/json";

    /// <summary>The value of the <c>Last-Event-ID</c> header, with which an event stream resumes.</summary>
    public string? LastEventId { get; init; }

    /// <summary>The first byte to download.</summary>
    public long Offset { get; init; }

    /// <summary>Whether to return as soon as the response headers arrive, leaving the body to the caller.</summary>
    public bool Streamed { get; init; }

    /// <summary>Whether <see cref="OrleansMlClientOptions.TransferTimeout"/> applies, both per attempt and in total.</summary>
    public bool Transfer { get; init; }

    /// <summary>The size of a transfer that the gateway handles promptly. An attempt that takes too long for this size is repeated.</summary>
    public long? TransferBytes { get; init; }

    /// <summary>The bearer token of this call. An empty string sends no token, and null sends the client's API key.</summary>
    public string? Token { get; init; }

    /// <summary>The long-polling time requested of the gateway, which is added to the call's timeouts.</summary>
    public TimeSpan Waits { get; init; }

    /// <summary>Whether the call can be retried after an attempt that may have been executed.</summary>
    public bool IsRepeatable { get; init; } = true;

    /// <summary>Whether each endpoint is tried only once, so that a health check reports a failure without delay.</summary>
    public bool IsProbe { get; init; }

    /// <summary>The method and the route's prefix, without resource names: <c>GET /api/v1/datasets</c>.</summary>
    public string SpanName =>
        $"{Method} /{string.Join('/', Path.Split('?')[0].Split('/').Take(Path.StartsWith("api/", StringComparison.Ordinal) ? 3 : 2))}";

    public override string ToString() => $"{Method} /{Path}";
}
