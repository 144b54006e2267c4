using Orleans.TestingHost;

namespace OrleansMl.Grains.Tests.Operations;

/// <summary>
/// Numbers the ports of test silos. They connect in memory and bind none, so the default allocator's search of the system's
/// sockets is wasted.
/// </summary>
internal sealed class InMemoryPorts : ITestClusterPortAllocator
{
    private static int _next = 10_000;

    public (int, int) AllocateConsecutivePortPairs(int numPorts)
    {
        var end = Interlocked.Add(ref _next, 2 * numPorts);
        return (end - (2 * numPorts), end - numPorts);
    }

    public void Dispose() { }
}
