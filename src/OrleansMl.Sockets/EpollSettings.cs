using System.Net;

namespace OrleansMl.Sockets;

/// <summary>Settings for <see cref="EpollTransport"/>.</summary>
public sealed record EpollSettings
{
    public const int MaxThreads = 64;

    /// <summary>The number of event loop threads, 1 to 64. Default: one per core, at most 16.</summary>
    public int Threads { get; init; } = Math.Clamp(Environment.ProcessorCount, 1, 16);

    /// <summary>
    /// Returns the number of processes currently sharing this machine's cores, including this one. New connections use only the matching
    /// fraction of the threads (at least one), to avoid small batches and contention for cores. Called for each new connection. Default: 1.
    /// </summary>
    public Func<int> Sharers { get; init; } = static () => 1;

    /// <summary>Selects the addresses for this transport; the server's other transports get the rest. Default: all.</summary>
    public Func<EndPoint, bool> Takes { get; init; } = static _ => true;

    /// <summary>The listen backlog. Default 512, as in the framework.</summary>
    public int Backlog { get; init; } = 512;

    /// <summary>The number of unread bytes at which reading from a socket pauses. Default 1 MiB.</summary>
    public long MaxReadBytes { get; init; } = 1 << 20;

    /// <summary>The number of unsent bytes at which writers wait. Default 64 KiB.</summary>
    public long MaxWriteBytes { get; init; } = 64 * 1024;
}
