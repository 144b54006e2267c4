using System.Buffers;
using System.Runtime.Versioning;

namespace OrleansMl.Sockets;

/// <summary>An event loop and its connections' memory pool.</summary>
[SupportedOSPlatform("linux")]
internal sealed record EpollQueue(EpollLoop Loop, MemoryPool<byte> Pool) : IDisposable
{
    public void Dispose()
    {
        Loop.Dispose();
        Pool.Dispose();
    }
}
