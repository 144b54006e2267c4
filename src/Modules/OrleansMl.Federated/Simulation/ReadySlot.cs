namespace OrleansMl.Federated.Simulation;

/// <summary>A compute slot that accepts a simulation's devices. <see cref="SlotQueue"/> changes its counters under a lock.</summary>
/// <param name="task">The ID of its <see cref="SimulationSlotTask"/>.</param>
/// <param name="state">What that task announced.</param>
internal sealed class ReadySlot(string task, SimulationSlotState state)
{
    public string Task => task;

    public SimulationSlotState State => state;

    /// <summary>The number of devices that it is running.</summary>
    public int Load { get; set; }

    /// <summary>The number of recent failures. It gets no devices while there are any.</summary>
    public int Failures { get; set; }
}
