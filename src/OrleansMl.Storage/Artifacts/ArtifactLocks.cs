using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Storage.Artifacts;

/// <summary>Per-artifact async locks. Keeps no state for unlocked artifacts. Thread-safe.</summary>
internal sealed class ArtifactLocks
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ArtifactId, (SemaphoreSlim Gate, int Users)> _gates = [];

    /// <summary>Acquires an artifact's lock, held until the result is disposed.</summary>
    public async Task<IDisposable> AcquireAsync(ArtifactId id, CancellationToken cancellationToken)
    {
        SemaphoreSlim gate;
        lock (_lock)
        {
            var (known, users) = _gates.GetValueOrDefault(id);
            gate = known ?? new SemaphoreSlim(1, 1);
            _gates[id] = (gate, users + 1);
        }
        try
        {
            await gate.WaitAsync(cancellationToken);
        }
        catch
        {
            Release(id);
            throw;
        }
        return new Releaser(this, id, gate);
    }

    private void Release(ArtifactId id)
    {
        lock (_lock)
        {
            var (gate, users) = _gates[id];
            if (users > 1)
            {
                _gates[id] = (gate, users - 1);
                return;
            }
            _gates.Remove(id);
            gate.Dispose();
        }
    }

    private sealed class Releaser(ArtifactLocks turns, ArtifactId id, SemaphoreSlim gate)
        : IDisposable
    {
        public void Dispose()
        {
            gate.Release();
            turns.Release(id);
        }
    }
}
