namespace OrleansMl.Gateway.Operations;

/// <summary>Marks endpoints that run on the socket's I/O thread. They must never block it, and must leave it for work longer than half a millisecond.</summary>
internal sealed class QuickEndpoint
{
    public static QuickEndpoint Metadata { get; } = new();
}
