using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Work;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>The compute slots on which a cluster simulates devices.</summary>
public sealed record SimulationCompute
{
    /// <summary><c>auto</c>, <c>cpu</c> or <c>cuda</c>.</summary>
    [Key(
        "The kind of compute slots. With 'auto', free GPUs are used if the model can run on one, and CPUs otherwise. With 'cuda', the simulation waits for a GPU."
    )]
    [Words(Accelerators.Auto, Accelerators.Cpu, Accelerators.Cuda)]
    public string Accelerator { get; init; } = Accelerators.Auto;

    /// <summary>The maximum number of slots.</summary>
    [Key(
        "Maximum number of slots. The simulation starts with one, and adds others as they become free."
    )]
    [Range(1, 256)]
    public int Slots { get; init; } = 4;
}
