using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Devices.Graphs;
using OrleansMl.Engines.Torch.Simulation;

namespace OrleansMl.Worker.Simulation;

/// <summary>Lets the device SDK's trainer run its graphs with LibTorch.</summary>
internal sealed class GpuBackend(GpuPackage package) : IGraphBackend
{
    /// <inheritdoc/>
    public InferenceTensor[]? Run(
        DeviceFile graph,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        Func<InferenceTensor[]> onCpu
    ) => package.Run(graph, inputs, outputs, onCpu);
}
