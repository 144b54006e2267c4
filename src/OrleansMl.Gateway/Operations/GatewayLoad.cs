using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;

namespace OrleansMl.Gateway.Operations;

/// <summary>
/// Tracks in-flight requests and buffered body bytes. Above the limits, requests are rejected before their bodies are read. Thread-safe; costs
/// four interlocked operations per request and no allocation.
/// </summary>
internal sealed class GatewayLoad(IOptions<GatewayOptions> options, LimitMetrics metrics)
{
    // The load above which low-priority requests are rejected.
    private const double NearlyFull = 0.8;
    private readonly int _maxRequests = options.Value.MaxConcurrentRequests;
    private readonly long _maxBytes = options.Value.MaxBytesInFlight;

    // A larger body is either rejected unread or is an upload that goes to disk.
    private readonly long _largest = Math.Max(
        options.Value.MaxInferenceBytes,
        options.Value.MaxBodyBytes
    );
    private readonly TimeSpan _retryAfter = TimeSpan.FromSeconds(
        options.Value.RetryAfterBusySeconds
    );
    private long _requests;
    private long _bytes;

    public long Requests => Volatile.Read(ref _requests);

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Begins a request.</summary>
    /// <returns>The value to pass to <see cref="Exit"/>.</returns>
    /// <exception cref="UnavailableException">The gateway is at capacity; the request was not counted.</exception>
    public long Enter(HttpRequest request)
    {
        var length = request.ContentLength ?? 0;
        var bytes = length <= _largest ? length : 0;
        var requests = Interlocked.Increment(ref _requests);
        var held = bytes > 0 ? Interlocked.Add(ref _bytes, bytes) : 0;
        if (requests <= _maxRequests && held <= _maxBytes || IsProbe(request))
            return bytes;
        Exit(bytes);
        throw Full(requests > _maxRequests);
    }

    /// <summary>Ends a request.</summary>
    public void Exit(long bytes)
    {
        Interlocked.Decrement(ref _requests);
        if (bytes > 0)
            Interlocked.Add(ref _bytes, -bytes);
    }

    /// <summary>Rejects a low-priority request when the gateway is nearly full.</summary>
    /// <exception cref="UnavailableException">The gateway is nearly full.</exception>
    public void RequireCapacity()
    {
        if (Requests > NearlyFull * _maxRequests || Bytes > NearlyFull * _maxBytes)
            throw Full(Requests > NearlyFull * _maxRequests);
    }

    /// <summary>Accounts for a body that turns out larger than was known on admission.</summary>
    /// <exception cref="UnavailableException">The memory limit would be exceeded.</exception>
    public static void Grow(HttpContext context, long bytes)
    {
        if (context.Features.Get<BodyCharge>() is not { } charge)
        {
            charge = new BodyCharge(context.RequestServices.GetRequiredService<GatewayLoad>());
            context.Features.Set(charge);
            context.Response.RegisterForDispose(charge);
        }
        charge.Grow(bytes);
    }

    /// <summary>Checks for a probe request, which is served regardless of load.</summary>
    public static bool IsProbe(HttpRequest request) =>
        request.Path.StartsWithSegments("/health", StringComparison.OrdinalIgnoreCase)
        || request.Path.StartsWithSegments("/v2/health", StringComparison.OrdinalIgnoreCase)
        || request.Path.StartsWithSegments(
            "/grpc.health.v1.Health",
            StringComparison.OrdinalIgnoreCase
        );

    private UnavailableException Full(bool ofRequests)
    {
        metrics.Rejected(ofRequests ? "load" : "memory");
        return new UnavailableException(
            ofRequests
                ? $"This silo has reached its limit of concurrent requests ({GatewayOptions.Section}:{nameof(GatewayOptions.MaxConcurrentRequests)}). Use another silo, or try again later."
                : $"This silo has reached its memory limit for requests in flight ({GatewayOptions.Section}:{nameof(GatewayOptions.MaxBytesInFlight)}). Use another silo, or try again later."
        )
        {
            RetryAfter = _retryAfter,
        };
    }

    private sealed class BodyCharge(GatewayLoad load) : IDisposable
    {
        private long _charged;

        public void Grow(long bytes)
        {
            var more = bytes - _charged;
            if (more <= 0)
                return;
            if (Interlocked.Add(ref load._bytes, more) > load._maxBytes)
            {
                Interlocked.Add(ref load._bytes, -more);
                throw load.Full(ofRequests: false);
            }
            _charged = bytes;
        }

        public void Dispose() =>
            Interlocked.Add(ref load._bytes, -Interlocked.Exchange(ref _charged, 0));
    }
}
