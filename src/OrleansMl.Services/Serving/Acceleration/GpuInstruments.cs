using System.Diagnostics.Metrics;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>Metrics of this silo's GPUs, and of the versions that request one.</summary>
internal sealed class GpuInstruments : IDisposable
{
    private readonly Meter _meter = new(GrainTelemetry.Name);

    public GpuInstruments(ServingGpus gpus, Func<IEnumerable<ModelResidence>> index)
    {
        _meter.CreateObservableGauge(
            "oml.serving.device.memory",
            () => gpus.All.Select(gpu => Measure(gpu, gpu.ReservedBytes)),
            "By",
            "GPU memory accounted to loaded model versions, by device"
        );
        _meter.CreateObservableGauge(
            "oml.serving.device.budget",
            () => gpus.All.Select(gpu => Measure(gpu, gpu.BudgetBytes)),
            "By",
            "GPU memory budget, by device"
        );
        _meter.CreateObservableCounter(
            "oml.serving.device.failures",
            () => gpus.All.Select(gpu => Measure(gpu, gpu.Failures)),
            description: "GPU failures, by device"
        );
        _meter.CreateObservableGauge(
            "oml.serving.placement",
            () => Placed().Select(each => Measure(each, 1)),
            description: "1 for each loaded version that requests a GPU, by model, version and device; cpu is a fallback"
        );
        _meter.CreateObservableGauge(
            "oml.serving.device.cpu_nodes",
            () =>
                Placed()
                    .Where(each => each.Placement!.CpuNodes is not null)
                    .Select(each => Measure(each, each.Placement!.CpuNodes!.Values.Sum())),
            description: "Graph nodes that a GPU leaves to the CPU, by model, version and device"
        );

        IEnumerable<ModelResidence> Placed() => index().Where(each => each.Placement is not null);
    }

    public void Dispose() => _meter.Dispose();

    private static Measurement<long> Measure(ServingGpu gpu, long value) =>
        new(value, GrainTelemetry.Tag("device", gpu.Name));

    private static Measurement<long> Measure(ModelResidence residence, long value) =>
        new(
            value,
            GrainTelemetry.Tag("model", residence.Version.Name),
            GrainTelemetry.Tag("version", residence.Version.Version),
            GrainTelemetry.Tag("device", residence.Placement!.Device)
        );
}
