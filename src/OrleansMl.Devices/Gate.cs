namespace OrleansMl.Devices;

/// <summary>An asynchronous lock: <c>using var _ = await gate.EnterAsync(token)</c>.</summary>
internal sealed class Gate() : SemaphoreSlim(1, 1)
{
    public async Task<IDisposable> EnterAsync(CancellationToken cancellationToken)
    {
        await WaitAsync(cancellationToken);
        return new Lease(this);
    }

    private sealed class Lease(Gate gate) : IDisposable
    {
        public void Dispose() => gate.Release();
    }
}
