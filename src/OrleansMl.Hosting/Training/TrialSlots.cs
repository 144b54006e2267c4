using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Training;

/// <summary>A machine's capacity for search trials: the compute slots, plus extra trials on spare cores.</summary>
/// <param name="Spare">The number of trials in addition to the compute slots.</param>
/// <param name="All">The total, including the compute slots.</param>
internal sealed record TrialSlots(int Spare, int All)
{
    /// <summary>The minimum memory for a worker and its data.</summary>
    private const long MinMemoryBytes = 2L << 30;

    /// <summary>Computes a silo's trial slots. In a container, memory is divided among the compute slots only.</summary>
    public static TrialSlots Of(SiloOptions silo) =>
        Of(
            silo.TrainingDevices().Count,
            Environment.ProcessorCount,
            ContainerMemory.ReadLimit() is null ? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes : 0
        );

    public static TrialSlots Of(int slots, int cores, long memory)
    {
        var spare =
            slots == 0 ? 0 : (int)Math.Max(0, Math.Min(cores, memory / MinMemoryBytes) - slots);
        return new TrialSlots(spare, slots + spare);
    }

    /// <summary>Scales the worker resource limits down to one trial.</summary>
    public SupervisorServices Share(SupervisorServices services) =>
        Spare == 0
            ? services
            : services with
            {
                MemoryLimitBytes = services.MemoryLimitBytes * (All - Spare) / All,
                Cores = Math.Max(1, services.Cores * (All - Spare) / All),
            };
}
