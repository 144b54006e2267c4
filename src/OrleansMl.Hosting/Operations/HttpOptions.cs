using Microsoft.AspNetCore.Server.Kestrel.Core;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Timeouts and limits for connections to this silo's HTTP and gRPC ports. The limits apply before a caller is authenticated. The timeouts
/// disconnect slow clients, which would otherwise tie up connections and memory.
/// </summary>
internal sealed class HttpOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "Http";

    /// <summary>
    /// Timeout in seconds for receiving a request's headers. When the timeout expires, the silo responds with HTTP 408 and closes the
    /// connection. Default 15, which is enough even on a slow network because headers fit in one packet.
    /// </summary>
    [Range(0.1, 3_600)]
    public double HeaderTimeoutSeconds { get; set; } = 15;

    /// <summary>
    /// Seconds for which an idle connection stays open. Default 130, which is slightly longer than the idle timeouts of clients and
    /// proxies. The client is therefore the first to close an idle connection. Otherwise, it might send a request just as the silo
    /// disconnects.
    /// </summary>
    [Range(0.1, 86_400)]
    public double KeepAliveSeconds { get; set; } = 130;

    /// <summary>
    /// Minimum average rate in bytes per second at which a client must send a request body; 0 disables the check. A client that sends more
    /// slowly gets HTTP 408 and is disconnected. The minimum rate does not apply to gRPC streams, since they may be idle. Default 240.
    /// </summary>
    [Range(0, 1e9)]
    public double MinRequestBytesPerSecond { get; set; } = 240;

    /// <summary>
    /// Minimum rate in bytes per second at which a client must read a response; 0 disables the check. A slower client is disconnected. The
    /// default of 240 lets a client take about an hour to read one megabyte, so raise the value if your clients are fast.
    /// </summary>
    [Range(0, 1e9)]
    public double MinResponseBytesPerSecond { get; set; } = 240;

    /// <summary>
    /// Grace period in seconds at the start of each upload or download. The minimum transfer rates apply only after this period. Default 5.
    /// </summary>
    // Kestrel checks its connections once a second.
    [Range(1.1, 3_600)]
    public double GraceSeconds { get; set; } = 5;

    /// <summary>
    /// Maximum concurrent connections; further connections are closed immediately. Each connection uses about 10 KB of memory and one file
    /// handle. Default 10,000.
    /// </summary>
    [Range(1, 1e6)]
    public int MaxConnections { get; set; } = 10_000;

    /// <summary>
    /// Maximum total bytes of a request's headers; a request with larger headers is rejected with HTTP 431. Default 32,768.
    /// </summary>
    [Range(1024, 16 << 20)]
    public int MaxHeaderBytes { get; set; } = 32 * 1024;

    /// <summary>Maximum headers per request; a request with more headers is rejected with HTTP 431. Default 100.</summary>
    [Range(10, 10_000)]
    public int MaxHeaders { get; set; } = 100;

    /// <summary>Maximum concurrent gRPC calls per connection; further calls wait. Default 100.</summary>
    [Range(1, 1e6)]
    public int MaxStreamsPerConnection { get; set; } = 100;

    /// <summary>
    /// Number of threads that poll plain HTTP (non-TLS) connections, at most 64. The option applies only on Linux. The polling threads also
    /// compute fast predictions, because switching to another thread costs more than running a small model. A prediction counts as fast if
    /// the request body is at most 256 KiB and the model takes at most 0.5 ms. With a value of 0, the silo uses ASP.NET Core's standard
    /// sockets instead. TLS and gRPC connections always use the standard sockets. Default: one thread per core, at most 16. If several
    /// silos of a cluster run on the same machine, the default divides the cores among them.
    /// </summary>
    [Range(0, 64)]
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
