using Microsoft.AspNetCore.Server.Kestrel.Core;
using OrleansMl.Contracts.Documents;
using OrleansMl.Sockets;

namespace OrleansMl.Silo.Operations;

/// <summary>
/// Resource limits for connections to this silo's HTTP and gRPC ports, applied before authentication. Section <c>Http</c>. Slow
/// clients are disconnected so that they cannot hold connections and memory for long.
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
    /// Minimum average rate of a request body in bytes per second; below it, the response is 408 and the connection closes. 0: no
    /// minimum. gRPC streams are exempt, since they may be idle. Default 240.
    /// </summary>
    [Range(0, 1e9)]
    public double MinRequestBytesPerSecond { get; set; } = 240;

    /// <summary>
    /// Minimum rate in bytes per second at which a client must read a response; below it, the connection closes. The default allows an
    /// hour per megabyte, so raise it if clients are known to be fast. 0: no minimum. Default 240.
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
    /// Threads that poll plain HTTP sockets and handle fast requests inline (inference with bodies up to 256 KiB and models up to 0.5
    /// ms). This avoids a thread switch, which costs more than a small model. Linux only; 0: the framework's sockets, as for TLS and
    /// gRPC. At most 64. Default: one per core, at most 16; silos of a cluster on one machine share its cores.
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
