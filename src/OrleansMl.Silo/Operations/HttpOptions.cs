using Microsoft.AspNetCore.Server.Kestrel.Core;
using OrleansMl.Contracts.Documents;
using OrleansMl.Sockets;

namespace OrleansMl.Silo.Operations;

/// <summary>
/// Timeouts and limits for connections to this silo's HTTP and gRPC ports. They apply before authentication and disconnect slow clients,
/// which would otherwise tie up connections and memory.
/// </summary>
internal sealed class HttpOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Http";

    /// <summary>
    /// Timeout in seconds for receiving a request's headers; the response is then 408 and the connection closes. Default 15, enough for a
    /// slow network since headers fit in one packet.
    /// </summary>
    [Range(0.1, 3_600)]
    public double HeaderTimeoutSeconds { get; set; } = 15;

    /// <summary>
    /// Seconds for which an idle connection stays open. Default 130, slightly longer than the timeouts of clients and proxies, so that
    /// they do not write to a closing connection.
    /// </summary>
    [Range(0.1, 86_400)]
    public double KeepAliveSeconds { get; set; } = 130;

    /// <summary>
    /// Minimum average rate in bytes per second at which a client must send a request body; 0 disables the check. A slower client gets 408
    /// and is disconnected. gRPC streams are exempt, since they may be idle. Default 240.
    /// </summary>
    [Range(0, 1e9)]
    public double MinRequestBytesPerSecond { get; set; } = 240;

    /// <summary>
    /// Minimum rate in bytes per second at which a client must read a response; 0 disables the check. A slower client is disconnected. The
    /// default of 240 allows an hour per megabyte, so raise the value if clients are known to be fast.
    /// </summary>
    [Range(0, 1e9)]
    public double MinResponseBytesPerSecond { get; set; } = 240;

    /// <summary>Initial seconds during which a request body or response may be slower than the minimum rate. Default 5.</summary>
    // The server looks at its connections once a second.
    [Range(1.1, 3_600)]
    public double GraceSeconds { get; set; } = 5;

    /// <summary>
    /// Maximum concurrent connections; further ones are closed immediately. Each costs about 10 KB and a file handle. Default 10,000.
    /// </summary>
    [Range(1, 1e6)]
    public int MaxConnections { get; set; } = 10_000;

    /// <summary>Maximum total bytes of a request's headers; larger requests get 431. Default 32,768.</summary>
    [Range(1024, 16 << 20)]
    public int MaxHeaderBytes { get; set; } = 32 * 1024;

    /// <summary>Maximum headers per request; requests with more get 431. Default 100.</summary>
    [Range(10, 10_000)]
    public int MaxHeaders { get; set; } = 100;

    /// <summary>Maximum concurrent gRPC calls per connection; further calls wait. Default 100.</summary>
    [Range(1, 1e6)]
    public int MaxStreamsPerConnection { get; set; } = 100;

    /// <summary>
    /// Number of threads that poll HTTP connections without TLS, at most 64; Linux only. These threads also handle fast predictions
    /// themselves (bodies up to 256 KiB, models up to 0.5 ms), because a thread switch costs more than running a small model. 0 uses
    /// ASP.NET Core's standard sockets, as TLS and gRPC always do. Default: one per core, at most 16; silos of one cluster on the same
    /// machine divide the cores among them.
    /// </summary>
    [Range(0, EpollSettings.MaxThreads)]
    public int? SocketThreads { get; set; }

    /// <summary>Sets the server's limits.</summary>
    public void Apply(KestrelServerLimits limits)
    {
        limits.RequestHeadersTimeout = TimeSpan.FromSeconds(HeaderTimeoutSeconds);
        limits.KeepAliveTimeout = TimeSpan.FromSeconds(KeepAliveSeconds);
        limits.MinRequestBodyDataRate = Rate(MinRequestBytesPerSecond);
        limits.MinResponseDataRate = Rate(MinResponseBytesPerSecond);
        limits.MaxConcurrentConnections = MaxConnections;
        limits.MaxRequestHeadersTotalSize = MaxHeaderBytes;
        // MLflow's client sends filters and lists of run IDs in the query string.
        limits.MaxRequestLineSize = 32 * 1024;
        limits.MaxRequestHeaderCount = MaxHeaders;
        limits.Http2.MaxStreamsPerConnection = MaxStreamsPerConnection;
    }

    private MinDataRate? Rate(double bytesPerSecond) =>
        bytesPerSecond > 0
            ? new MinDataRate(bytesPerSecond, TimeSpan.FromSeconds(GraceSeconds))
            : null;
}
