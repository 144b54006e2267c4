using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Training;

/// <summary>How trials of a search share a machine: beside those on the compute slots, others run on cores that no slot has.</summary>
/// <param name="Spare">Trials that run beside the compute slots.</param>
/// <param name="All">With those on the compute slots.</param>
internal sealed record TrialSlots(int Spare, int All)
{
    /// <summary>What a worker and its rows need at least.</summary>
    private const long Least = 2L << 30;

    /// <summary>Of a silo with compute slots; a container's memory is shared out among these alone.</summary>
    public static TrialSlots Of(SiloOptions silo) =>
        Of(
            silo.TrainingDevices().Count,
            Environment.ProcessorCount,
            ContainerMemory.ReadLimit() is null ? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes : 0
        );

    /// <summary>Of what there is.</summary>
    public static TrialSlots Of(int slots, int cores, long memory)
    {
        var spare = slots == 0 ? 0 : (int)Math.Max(0, Math.Min(cores, memory / Least) - slots);
        return new TrialSlots(spare, slots + spare);
    }

    /// <summary>A trial's part of what the silo's workers may use.</summary>
    public SupervisorServices Share(SupervisorServices services) =>
        Spare == 0
            ? services
            : services with
            {
                MemoryLimitBytes = services.MemoryLimitBytes * (All - Spare) / All,
                Cores = Math.Max(1, services.Cores * (All - Spare) / All),
            };
}
