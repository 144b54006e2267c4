using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Inference;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Services.Serving.Batching;

namespace OrleansMl.Services.Serving;

/// <summary>A loaded model version. Disposed once it is released and its last request has finished. Thread-safe.</summary>
internal sealed class LoadedModel(
    ModelVersionId version,
    IInferenceSession session,
    IArtifactLease file,
    VersionBatcher batcher,
    string? unbatched
)
{
    private readonly Lock _gate = new();
    private int _calls;
    private long _usedAt;
    private long _policyAt;
    private bool _released;

    public ModelVersionId Version { get; } = version;

    public IInferenceSession Session { get; } = session;

    public ModelSignature Signature => Session.Signature;

    public VersionBatcher Batcher => batcher;

    /// <summary>The GPU that runs the version; null for the CPU.</summary>
    public ServingGpu? Gpu => (Session as GpuSession)?.Gpu;

    /// <summary>The device that the serving policy requests. This and the next three properties are guarded by the sessions' lock.</summary>
    public ServingDevice Requested { get; set; }

    /// <summary>The revision of the policy from which <see cref="Requested"/> was read.</summary>
    public long PolicyRevision { get; set; }

    /// <summary>The latest attempt to move the version to another device.</summary>
    public Task Move { get; set; } = Task.CompletedTask;

    /// <summary>The earliest time for another attempt, after one has failed.</summary>
    public DateTimeOffset NextMoveAt { get; set; }

    /// <summary>The reason requests cannot be batched, or null if they can.</summary>
    public string? Unbatched => unbatched;

    /// <summary>The timestamp of the last request, or 0.</summary>
    public long UsedAt
    {
        get => Volatile.Read(ref _usedAt);
        set => Volatile.Write(ref _usedAt, value);
    }

    /// <summary>The timestamp of the last policy check.</summary>
    public long PolicyAt
    {
        get => Volatile.Read(ref _policyAt);
        set => Volatile.Write(ref _policyAt, value);
    }

    public ServingEngine DescribeEngine(string silo) =>
        new()
        {
            Silo = silo,
            Name = Session.Engine.Name,
            Fallback = Session.Engine.Fallback,
        };

    /// <summary>Keeps the model loaded until <see cref="Exit"/>. Returns false if it was already released.</summary>
    public bool TryEnter()
    {
        lock (_gate)
        {
            if (_released)
                return false;
            _calls++;
            return true;
        }
    }

    public void Exit()
    {
        bool last;
        lock (_gate)
            last = --_calls == 0 && _released;
        if (last)
            Free();
    }

    /// <summary>Stops admitting requests.</summary>
    public void Release()
    {
        bool last;
        lock (_gate)
        {
            if (_released)
                return;
            _released = true;
            last = _calls == 0;
        }
        if (last)
            Free();
    }

    private void Free()
    {
        batcher.Dispose();
        Session.Dispose();
        file.Dispose();
    }
}
