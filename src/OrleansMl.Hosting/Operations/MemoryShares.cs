namespace OrleansMl.Hosting.Operations;

/// <summary>
/// The memory budgets of a silo and its workers. At a container's limit the kernel kills processes, possibly all of them, so the budgets total
/// less than the limit and a worker that exceeds its own is killed first.
/// </summary>
/// <param name="Total">The container's limit, or else physical memory, in bytes.</param>
/// <param name="Worker">The budget of each slot's worker.</param>
/// <param name="Heap">The silo's heap limit. Null outside a container, where the runtime decides.</param>
/// <param name="Models">The budget for loaded models. Null outside a container.</param>
internal sealed record MemoryShares(long Total, long Worker, long? Heap, long? Models)
{
    private const double WorkersOfMachine = 0.75;
    private const double WorkersOfContainer = 0.5;

    // Fractions of the memory that workers leave. The rest covers libraries, threads and native memory that is released late.
    private const double HeapOfSilo = 0.5;
    private const double ModelsOfSilo = 0.3;

    /// <summary>The limit of the inference runtime: the loaded models, and half as much for their calls. Null outside a container.</summary>
    public long? Runtime => Models + (Models / 2);

    /// <summary>Computes the budgets for this process and its workers.</summary>
    public static MemoryShares Of(SiloOptions silo) =>
        Of(
            ContainerMemory.ReadLimit(),
            GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
            silo.TrainingDevices().Count
        );

    /// <summary>Computes the budgets from the given limits.</summary>
    /// <param name="container">The container's limit in bytes; null without one.</param>
    /// <param name="machine">The machine's memory in bytes.</param>
    /// <param name="slots">The maximum number of concurrent workers.</param>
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

    /// <summary>Limits the GC heap to its budget, unless the environment already sets a limit.</summary>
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
