using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Batching;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>One of this silo's GPUs. Thread-safe.</summary>
internal sealed class ServingGpu(GpuBudget budget, TimeProvider time) : IDisposable
{
    private long _reservedBytes;
    private long _failures;

    public string Name => budget.Device;

    public ServingDevice Kind { get; } = budget.Kind;

    public long BudgetBytes => budget.Bytes;

    public long ReservedBytes => Interlocked.Read(ref _reservedBytes);

    public long Failures => Interlocked.Read(ref _failures);

    /// <summary>One thread prepares a batch while the other runs one. They are the accelerator's own, so that a stalled GPU blocks no other model.</summary>
    public InferenceThreads Threads { get; } = new(2, time);

    /// <summary>Checks whether a kind of GPU satisfies a policy's request.</summary>
    public static bool Satisfies(ServingDevice kind, ServingDevice requested) =>
        requested == kind || requested == ServingDevice.Auto;

    public void AddReservedBytes(long bytes) => Interlocked.Add(ref _reservedBytes, bytes);

    public void CountFailure() => Interlocked.Increment(ref _failures);

    public void Dispose() => Threads.Dispose();
}
