using System.Threading.Channels;
using Microsoft.Extensions.Options;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Served requests waiting for a shadow version, bounded by count and size. Thread-safe.</summary>
public sealed class ShadowQueue(IOptions<TrafficOptions> options)
{
    private readonly Channel<ShadowCall> _calls = Channel.CreateBounded<ShadowCall>(
        new BoundedChannelOptions(options.Value.ShadowQueueLimit)
        {
            FullMode = BoundedChannelFullMode.Wait,
        }
    );
    private long _bytes;

    internal ChannelReader<ShadowCall> Reader => _calls.Reader;

    /// <summary>Enqueues a request without blocking; returns false if the queue is full.</summary>
    internal bool TryAdd(ShadowCall call)
    {
        if (Interlocked.Add(ref _bytes, call.Bytes) <= options.Value.ShadowQueueBytes)
        {
            call.Request.Memory?.Hold();
            call.Response.Memory?.Hold();
            if (_calls.Writer.TryWrite(call))
                return true;
            call.Release();
        }
        Interlocked.Add(ref _bytes, -call.Bytes);
        return false;
    }

    /// <summary>Releases a request's queue capacity and memory.</summary>
    internal void Release(ShadowCall call)
    {
        Interlocked.Add(ref _bytes, -call.Bytes);
        call.Release();
    }
}
