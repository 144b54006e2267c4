namespace OrleansMl.Core.Work;

/// <summary>The accelerators that a task can request, and the slots that satisfy each request.</summary>
public static class Accelerators
{
    /// <summary>A CPU slot.</summary>
    public const string Cpu = "cpu";

    /// <summary>An NVIDIA GPU slot.</summary>
    public const string Cuda = "cuda";

    /// <summary>A free GPU slot if there is one, otherwise a CPU slot.</summary>
    public const string Auto = "auto";

    /// <summary>The environment variable that determines how CUDA numbers GPUs.</summary>
    public const string CudaOrderVariable = "CUDA_DEVICE_ORDER";

    /// <summary>The kind of the slots in which search trials use a silo's spare cores.</summary>
    internal const string SpareCores = "trial";

    /// <summary>The accelerators of compute slots, in order of preference.</summary>
    public static IReadOnlyList<string> All { get; } = [Cuda, Cpu];

    /// <summary>Returns the configured order, or else that of <c>nvidia-smi</c> and the container engines. CUDA's own default puts the fastest GPU first.</summary>
    public static string CudaOrder(string? configured) =>
        string.IsNullOrEmpty(configured) ? "PCI_BUS_ID" : configured;

    /// <summary>Returns the accelerator of a slot or device: <c>cuda</c> for <c>silo-1/cuda:0</c>. A task kind's own slot gives that kind.</summary>
    public static string OfSlot(string slot)
    {
        ArgumentNullException.ThrowIfNull(slot);
        var device = slot[(slot.LastIndexOf('/') + 1)..];
        return OfKind(device.Split(':')[0]);
    }

    /// <summary>Returns the slots that bulk scoring uses if no compute slot is free: its kind's own, unless it asked for a GPU.</summary>
    public static string? FallbackOf(string? accelerator, string taskKind) =>
        accelerator is Auto or Cpu ? taskKind : null;

    /// <summary>Returns the accelerator under which slots of a kind count for fairness, quotas and usage.</summary>
    internal static string OfKind(string slotKind) => slotKind == SpareCores ? Cpu : slotKind;

    /// <summary>Returns whether a task can run on slots of a kind.</summary>
    internal static bool Accepts(PooledWork work, string slotKind) =>
        Accepts(work.Accelerator, work.Or, slotKind);

    /// <summary>Returns the kinds of slots that satisfy a request for an accelerator or for an alternative kind of slots.</summary>
    internal static IReadOnlyList<string> KindsFor(string accelerator, string? alternative) =>
        [
            .. ((string[])[accelerator, alternative ?? accelerator, Cpu, Cuda])
                .Distinct()
                .Where(kind => Accepts(accelerator, alternative, kind)),
        ];

    private static bool Accepts(string accelerator, string? alternative, string slotKind)
    {
        if (slotKind == accelerator)
            return true;
        if (slotKind == alternative)
            return !(accelerator == Cuda && slotKind == SpareCores);
        return accelerator == Auto && slotKind is Cpu or Cuda;
    }

    /// <summary>Orders slot kinds so that GPUs are offered first, then CPU slots, then the task kinds' own slots.</summary>
    internal static int Preference(string slotKind) =>
        slotKind switch
        {
            Cuda => 0,
            Cpu => 1,
            _ => 2,
        };

    /// <summary>Returns the name of a slot's silo.</summary>
    public static string SiloOf(string slot) => slot[..slot.IndexOf('/', StringComparison.Ordinal)];
}
