using OrleansMl.Contracts.Models;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>A serving silo as this one sees it. Thread-safe.</summary>
internal sealed class ServingSilo(SiloAddress address, string name, GpuReport? gpus)
{
    private volatile HashSet<ModelVersionId> _warm = [];
    private volatile GpuReport? _gpus = gpus;
    private int _calls;
    private int _waiting;

    public SiloAddress Address => address;

    public string Name => name;

    /// <summary>Its GPUs as last reported, or as configured until then; null if it has none.</summary>
    public GpuReport? Gpus => _gpus;

    /// <summary>The revision that was last reported; -1: none.</summary>
    public long Revision { get; private set; } = -1;

    /// <summary>This silo's in-flight requests to that silo, plus its last reported queue length.</summary>
    public int Busy => Volatile.Read(ref _calls) + Volatile.Read(ref _waiting);

    public bool HasWarm(ModelVersionId version) => _warm.Contains(version);

    public void Begin() => Interlocked.Increment(ref _calls);

    public void End() => Interlocked.Decrement(ref _calls);

    /// <summary>Applies a report. Called by one thread at a time.</summary>
    public void Reported(ServingReport report)
    {
        Volatile.Write(ref _waiting, report.Waiting);
        _gpus = report.Gpus;
        if (report.Warm is { } warm)
            _warm = [.. warm];
        Revision = report.Revision;
    }

    /// <summary>Marks a version as loaded after the silo served it.</summary>
    public void MarkLoaded(ModelVersionId version)
    {
        if (!_warm.Contains(version))
            _warm = [.. _warm, version];
    }
}
