using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace OrleansMl.Silo.Operations;

/// <summary>Configures the HTTP server's socket transport.</summary>
internal static class SiloTransport
{
    /// <summary>
    /// Uses large read buffers and processes each request on the thread that read it, since a thread switch costs more than running a small
    /// model. That thread never blocks: work longer than half a millisecond runs on dedicated threads.
    /// </summary>
    public static void UseInferenceTransport(this WebApplicationBuilder builder)
    {
        builder.WebHost.UseSockets(options => options.UnsafePreferInlineScheduling = true);
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, TransportMemoryFactory>();
    }

    private sealed class TransportMemoryFactory : IMemoryPoolFactory<byte>
    {
        public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => new TransportMemory();
    }
}
