using System.Buffers;
using System.Runtime.Versioning;

namespace OrleansMl.Sockets;

/// <summary>A loop and the memory of its connections.</summary>
[SupportedOSPlatform("linux")]
internal sealed record EpollQueue(EpollLoop Loop, MemoryPool<byte> Pool) : IDisposable
{
    public void Dispose()
    {
        Loop.Dispose();
        Pool.Dispose();
    }
}
