using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;

namespace OrleansMl.Gateway.Operations;

/// <summary>Opens Server-Sent Events streams, a bounded number at a time.</summary>
internal sealed class EventStreams(IOptions<GatewayOptions> options, TimeProvider time)
    : IDisposable
{
    private readonly SemaphoreSlim _slots = new(options.Value.MaxEventStreams);

    /// <summary>Opens a stream as the response. Dispose it to end it.</summary>
    /// <exception cref="OverloadedException">The limit on open streams is reached.</exception>
    public EventStream Open(HttpContext context)
    {
        if (!_slots.Wait(0, context.RequestAborted))
            throw new OverloadedException(
                $"The limit of {options.Value.MaxEventStreams} open event streams has been reached ({GatewayOptions.Section}:{nameof(GatewayOptions.MaxEventStreams)}). Try again later."
            );
        return new EventStream(
            context,
            TimeSpan.FromSeconds(options.Value.HeartbeatSeconds),
            time,
            () => _slots.Release()
        );
    }

    public void Dispose() => _slots.Dispose();
}
