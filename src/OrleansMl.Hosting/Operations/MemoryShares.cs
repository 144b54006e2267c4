namespace OrleansMl.Hosting.Operations;

/// <summary>
/// How a silo and its workers share memory. The kernel ends processes of a container that reaches its limit, perhaps all of
/// them: the parts come to less than it, and a worker that outgrows its own is ended before.
/// </summary>
/// <param name="Total">What the container, or else the machine, has, in bytes.</param>
/// <param name="Worker">For the worker of each slot.</param>
/// <param name="Heap">For the silo's own heap; null outside a container, where the runtime decides.</param>
/// <param name="Models">For loaded models; null likewise.</param>
internal sealed record MemoryShares(long Total, long Worker, long? Heap, long? Models)
{
    private const double WorkersOfMachine = 0.75;
    private const double WorkersOfContainer = 0.5;

    // Of what the workers leave. The rest is for libraries, threads and what native code gives back late.
    private const double HeapOfSilo = 0.5;
    private const double ModelsOfSilo = 0.3;

    /// <summary>Splits what this process and its workers have.</summary>
    public static MemoryShares Of(SiloOptions silo) =>
        Of(
            ContainerMemory.ReadLimit(),
            GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
            silo.TrainingDevices().Count
        );

    /// <summary>Splits what there is.</summary>
    /// <param name="container">The container's limit in bytes; null without one.</param>
    /// <param name="machine">The machine's memory in bytes.</param>
    /// <param name="slots">Workers that may run at a time.</param>
    public static MemoryShares Of(long? container, long machine, int slots)
    {
        if (container is not { } limit)
            return new(
                machine,
                (long)(machine * WorkersOfMachine) / Math.Max(1, slots),
                null,
                null
            );
        var silo = slots > 0 ? limit * (1 - WorkersOfContainer) : limit;
        return new(
            limit,
            (long)(limit * WorkersOfContainer) / Math.Max(1, slots),
            (long)(silo * HeapOfSilo),
            (long)(silo * ModelsOfSilo)
        );
    }

    /// <summary>Holds this process's heap to its part, unless its environment says how large it may be.</summary>
    public void LimitHeap(IEnumerable<string> environment)
    {
        if (
            Heap is not { } heap
            || environment.Any(name =>
                name.StartsWith("DOTNET_GCHeapHardLimit", StringComparison.OrdinalIgnoreCase)
            )
        )
            return;
        AppContext.SetData("GCHeapHardLimit", (ulong)heap);
        GC.RefreshMemoryLimit();
    }
}
