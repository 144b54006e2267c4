using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Client.Endpoints;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Resilience;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Client;

/// <summary>The options with which an <see cref="OrleansMlClient"/> connects to a cluster.</summary>
public sealed class OrleansMlClientOptions
{
    private static readonly TimeSpan DefaultOutageTimeout = TimeSpan.FromSeconds(75);

    private int? _maxRetries;
    private TimeSpan? _outageTimeout;

    /// <summary>
    /// The base addresses of one cluster's gateways. The default endpoint is <c>http://127.0.0.1:8080</c>. If you list several endpoints, a
    /// call that gets no response fails over to the next endpoint immediately, so callers do not notice a silo failure.
    /// </summary>
    public IReadOnlyList<Uri> Endpoints { get; set; } = [new("http://127.0.0.1:8080")];

    /// <summary>
    /// How endpoints are discovered. By default, the client uses only the addresses in <see cref="Endpoints"/>. Choose
    /// <see cref="EndpointDiscovery.Cluster"/> if silos are added and removed while the client runs.
    /// </summary>
    public EndpointDiscovery Discovery { get; set; }

    /// <summary>
    /// How often the endpoint list is refreshed. Once this interval has passed, the next call triggers a refresh in the background. The
    /// default refresh interval is 5 s, which is about the time that a silo takes to join the cluster. A failed call refreshes the endpoint
    /// list immediately.
    /// </summary>
    public TimeSpan DiscoveryInterval { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The API key, which is sent as a bearer token. By default, no key is sent, which works for a local cluster that has no API keys.</summary>
    public string? ApiKey { get; set; }

    /// <summary>
    /// The timeout for one call, including all attempts. The default timeout is 90 s, which leaves time to retry through an outage of a
    /// minute. Uploads and downloads are limited by <see cref="TransferTimeout"/> instead. An open event stream
    /// is limited only by <see cref="StreamIdleTimeout"/>.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(90);

    /// <summary>
    /// The timeout for one attempt. The default attempt timeout is 10 s. A shorter timeout speeds up failover when a silo hangs.
    /// However, a call may then time out if the model is slow or still loading.
    /// </summary>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for an upload or download. The default transfer timeout is 1 hour, enough for a few GB over a slow connection.</summary>
    public TimeSpan TransferTimeout { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The idle time after which an event stream is considered dead and reopened. The default idle timeout is 45 s. Gateways send a
    /// heartbeat every 15 s, so the default corresponds to three missed heartbeats.
    /// </summary>
    public TimeSpan StreamIdleTimeout { get; set; } = TimeSpan.FromSeconds(45);

    /// <summary>
    /// The maximum number of retries per call. By default, a call is retried up to 12 times, and during an outage for
    /// <see cref="OutageTimeout"/>. A number that you set applies during an outage too, unless you also set <see cref="OutageTimeout"/>.
    /// Zero always disables retries.
    /// </summary>
    public int MaxRetries
    {
        get => _maxRetries ?? 12;
        set => _maxRetries = value;
    }

    /// <summary>
    /// How long after its first failure a call is retried beyond <see cref="MaxRetries"/> while the cluster is unavailable. The default is
    /// 75 s, or zero if you set <see cref="MaxRetries"/>. A 429 response is not an outage. Neither is a rejected connection before the
    /// client has had any response, because the address is then probably wrong.
    /// </summary>
    public TimeSpan OutageTimeout
    {
        get => _outageTimeout ?? (_maxRetries is null ? DefaultOutageTimeout : TimeSpan.Zero);
        set => _outageTimeout = value;
    }

    /// <summary>
    /// The median delay before the first retry at the same endpoint. The retry delay grows exponentially and has random jitter, so that the
    /// callers of a recovering silo do not all retry at once. The default delay before the first retry is 200 ms.
    /// </summary>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The maximum retry delay. The client waits longer only if the server asks it to with a <c>Retry-After</c> header. The default maximum
    /// delay is 5 s.
    /// </summary>
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The options for hedging, which sends a copy of a slow inference call to another endpoint. Hedging is off by default, because it adds
    /// load. Enable hedging if tail latency matters more than the extra load.
    /// </summary>
    public HedgingOptions? Hedging { get; set; }

    /// <summary>
    /// The options for the circuit breaker, which temporarily keeps inference calls away from an unresponsive endpoint. The circuit breaker
    /// is on by default, and null turns it off.
    /// </summary>
    public BreakerOptions? Breaker { get; set; } = new();

    /// <summary>The maximum size of a response read into memory, in bytes. The default size limit is 256 MiB, far more than a batch of predictions needs.</summary>
    public long MaxResponseBytes { get; set; } = 256L << 20;

    /// <summary>
    /// The encoding of tensors over HTTP. The default encoding is binary, which needs much less CPU time than JSON on the client and on the
    /// server. The binary encoding preserves NaN and infinity in outputs. The gateway rejects NaN and infinity in an input unless the
    /// model's signature allows those values. Calls over gRPC or through grains always use the binary encoding.
    /// </summary>
    public TensorFormat TensorFormat { get; set; } = TensorFormat.Binary;

    /// <summary>The logger factory through which the client logs. By default, the client logs nothing.</summary>
    public ILoggerFactory LoggerFactory { get; set; } = NullLoggerFactory.Instance;

    /// <summary>The clock for timeouts and delays.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>The random number generator for retry jitter. The generator does not need to be thread-safe.</summary>
    public Random Random { get; set; } = new();

    /// <summary>A callback that runs before each retry and must not block.</summary>
    public Action<RetryNotice>? OnRetry { get; set; }

    /// <summary>
    /// A custom HTTP handler, for example with its own certificates. By default, the client creates a handler that pools connections. The
    /// client does not dispose a custom handler.
    /// </summary>
    public HttpMessageHandler? MessageHandler { get; set; }

    /// <summary>Checks the values.</summary>
    /// <exception cref="InvalidInputException">An option is out of range. The error message names the option.</exception>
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
        if (OutageTimeout < TimeSpan.Zero || OutageTimeout > TimeSpan.FromDays(1))
            throw new InvalidInputException(
                $"{nameof(OutageTimeout)} must be from 0 to a day, got {OutageTimeout}."
            );
        if (MaxRetries is < 0 or > 1000)
            throw new InvalidInputException(
                Invariant($"{nameof(MaxRetries)} must be 0 to 1000, got {MaxRetries}.")
            );
        if (MaxResponseBytes is < 1 or > int.MaxValue)
            throw new InvalidInputException(
                Invariant(
                    $"{nameof(MaxResponseBytes)} must be 1 to {int.MaxValue}, got {MaxResponseBytes}."
                )
            );
    }

    /// <summary>Returns a shallow copy of the options.</summary>
    internal OrleansMlClientOptions Copy() => (OrleansMlClientOptions)MemberwiseClone();

    /// <summary>A pooled handler.</summary>
    internal SocketsHttpHandler NewHandler(DecompressionMethods decompression) =>
        new()
        {
            // Picks up DNS changes within this time.
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            ConnectTimeout = AttemptTimeout,
            AutomaticDecompression = decompression,
            EnableMultipleHttp2Connections = true,
        };

    /// <summary>Returns the source that discovers endpoints, or null if only the configured endpoints are used.</summary>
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
