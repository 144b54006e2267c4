using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>The GPUs on which this silo serves models.</summary>
/// <param name="Devices">The GPUs and their budgets.</param>
/// <param name="Default">The accelerator for models whose serving policy names none.</param>
public sealed record ServingAcceleratorSettings(
    IReadOnlyList<GpuBudget> Devices,
    ServingDevice Default = ServingDevice.Cpu
);
