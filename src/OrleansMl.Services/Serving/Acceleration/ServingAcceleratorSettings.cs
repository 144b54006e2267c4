namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>The GPUs on which this silo serves models.</summary>
/// <param name="Devices">The GPUs and their budgets.</param>
public sealed record ServingAcceleratorSettings(IReadOnlyList<GpuBudget> Devices);
