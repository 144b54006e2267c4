using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Client.Endpoints;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Resilience;
using OrleansMl.Contracts;

namespace OrleansMl.Client;

/// <summary>How an <see cref="OrleansMlClient"/> reaches a cluster.</summary>
public sealed class OrleansMlClientOptions
{
    /// <summary>
    /// Base addresses of one cluster's gateways. Default: <c>http://127.0.0.1:8080</c>. With several, a call that gets no response fails
    /// over to the next endpoint immediately, so callers do not notice a killed silo.
    /// </summary>
    public IReadOnlyList<Uri> Endpoints { get; set; } = [new("http://127.0.0.1:8080")];

    /// <summary>
    /// How endpoints are discovered. By default, the client uses only the addresses in <see cref="Endpoints"/>. Choose
    /// <see cref="EndpointDiscovery.Cluster"/> if silos are added and removed while the client runs.
    /// </summary>
    public EndpointDiscovery Discovery { get; set; }

    /// <summary>
    /// The age at which a call triggers a background refresh of the endpoint list. Default: 5 s, about the time a silo takes to join. A
    /// failed call triggers a refresh immediately.
    /// </summary>
    public TimeSpan DiscoveryInterval { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>API key, sent as a bearer token. Default: none. A local cluster without API keys needs no key.</summary>
    public string? ApiKey { get; set; }

    /// <summary>
    /// The timeout for one call, including all attempts. Default: 60 s, twice a generous estimate of the time to detect and replace a
    /// dead silo. Uploads, downloads and watches use <see cref="TransferTimeout"/> instead.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The timeout for one attempt. Default: 10 s. A smaller value fails over from a hung silo sooner, but times out on slow models and
    /// cold starts.
    /// </summary>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for an upload or download. Default: 1 hour, enough for a few GB over a slow connection.</summary>
    public TimeSpan TransferTimeout { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The idle time after which an event stream is considered dead and reopened. Default: 45 s; gateways send a heartbeat every 15 s.
    /// </summary>
    public TimeSpan StreamIdleTimeout { get; set; } = TimeSpan.FromSeconds(45);

    /// <summary>
    /// The maximum number of retries per call. Default: 12. With the default delays, 12 retries give the cluster enough time to recover
    /// from a silo failure.
    /// </summary>
    public int MaxRetries { get; set; } = 12;

    /// <summary>
    /// The median delay before the first retry at the same endpoint. It grows exponentially, with jitter, so that callers of a recovering
    /// silo do not retry all at once. Default: 200 ms.
    /// </summary>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The maximum retry delay. A server's <c>Retry-After</c> can exceed it. Default: 5 s.</summary>
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Hedging: slow inference calls are also sent to another endpoint. Default: off, since it adds load; enable it where tail latency
    /// matters more.
    /// </summary>
    public HedgingOptions? Hedging { get; set; }

    /// <summary>The circuit breaker, with which inference calls temporarily avoid an unresponsive endpoint. Default: on; null: off.</summary>
    public BreakerOptions? Breaker { get; set; } = new();

    /// <summary>The maximum size of a response read into memory, in bytes. Default: 256 MiB, far more than a batch of predictions needs.</summary>
    public long MaxResponseBytes { get; set; } = 256L << 20;

    /// <summary>
    /// The encoding of tensors over HTTP. Default: binary, which needs a fraction of JSON's CPU time at both ends. The binary encoding
    /// preserves NaN and infinity in outputs. The gateway rejects non-finite inputs. gRPC and grains always use binary.
    /// </summary>
    public TensorFormat TensorFormat { get; set; } = TensorFormat.Binary;

    /// <summary>Where the client logs. Default: nowhere.</summary>
    public ILoggerFactory LoggerFactory { get; set; } = NullLoggerFactory.Instance;

    /// <summary>The clock for timeouts and delays.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>The random number generator for retry jitter. The generator does not need to be thread-safe.</summary>
    public Random Random { get; set; } = new();

    /// <summary>Called before each retry; it must not block.</summary>
    public Action<RetryNotice>? OnRetry { get; set; }

    /// <summary>
    /// A custom HTTP handler, for example with its own certificates. Default: a pooled handler. The client does not dispose a handler set
    /// here.
    /// </summary>
    public HttpMessageHandler? MessageHandler { get; set; }

    /// <summary>Checks the values.</summary>
    /// <exception cref="InvalidInputException">One is out of range; the message names it.</exception>
    internal void Validate()
    {
        if (Endpoints is not { Count: > 0 })
            throw new InvalidInputException(
                $"{nameof(Endpoints)} is empty: give at least one base address, for example http://127.0.0.1:8080."
            );
        foreach (var endpoint in Endpoints)
        {
            if (!endpoint.IsAbsoluteUri || endpoint.Scheme is not ("http" or "https"))
                throw new InvalidInputException(
                    $"{nameof(Endpoints)}: '{endpoint}' is not an absolute http or https address. Use an address such as http://127.0.0.1:8080."
                );
        }
        if (!Enum.IsDefined(Discovery))
            throw new InvalidInputException(
                $"{nameof(Discovery)} must be one of {string.Join(", ", Enum.GetNames<EndpointDiscovery>())}, got {Discovery}."
            );
        if (
            Discovery == EndpointDiscovery.Dns
            && Endpoints.FirstOrDefault(e => e.Scheme == "https") is { } secure
        )
            throw new InvalidInputException(
                $"{nameof(Discovery)}: {Discovery} supports only http addresses, got '{secure}'. DNS discovery connects by IP address, which would not match the host name in the server's TLS certificate."
            );
        Hedging?.Validate();
        Breaker?.Validate();
        Positive(DiscoveryInterval, nameof(DiscoveryInterval));
        Positive(Timeout, nameof(Timeout));
        Positive(AttemptTimeout, nameof(AttemptTimeout));
        Positive(TransferTimeout, nameof(TransferTimeout));
        Positive(StreamIdleTimeout, nameof(StreamIdleTimeout));
        Positive(RetryDelay, nameof(RetryDelay));
        Positive(MaxRetryDelay, nameof(MaxRetryDelay));
        if (MaxRetries is < 0 or > 1000)
            throw new InvalidInputException(
                $"{nameof(MaxRetries)} must be 0 to 1000, got {MaxRetries}."
            );
        if (MaxResponseBytes is < 1 or > int.MaxValue)
            throw new InvalidInputException(
                $"{nameof(MaxResponseBytes)} must be 1 to {int.MaxValue}, got {MaxResponseBytes}."
            );
    }

    /// <summary>Returns a shallow copy of the options.</summary>
    internal OrleansMlClientOptions Copy() => (OrleansMlClientOptions)MemberwiseClone();

    /// <summary>A pooled handler.</summary>
    internal SocketsHttpHandler NewHandler(DecompressionMethods decompression) =>
        new()
        {
            // A name that moves to another address is noticed within this time.
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            ConnectTimeout = AttemptTimeout,
            AutomaticDecompression = decompression,
            EnableMultipleHttp2Connections = true,
        };

    /// <summary>Where the list of endpoints comes from; null: it is configured.</summary>
    internal IEndpointSource? Source(HttpMessageInvoker http, bool isGrpc) =>
        Discovery switch
        {
            EndpointDiscovery.Cluster => new ClusterEndpoints(
                http,
                isGrpc,
                Endpoints.All(endpoint => endpoint.Scheme == "https"),
                ApiKey,
                AttemptTimeout,
                TimeProvider
            ),
            EndpointDiscovery.Dns => new DnsEndpoints(Endpoints, Dns.GetHostAddressesAsync),
            _ => null,
        };

    private static void Positive(TimeSpan value, string name)
    {
        if (value <= TimeSpan.Zero || value > TimeSpan.FromDays(1))
            throw new InvalidInputException(
                $"{name} must be above 0 and at most a day, got {value}."
            );
    }
}
