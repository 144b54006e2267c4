using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Devices.Graphs;

/// <summary>Runs a job's graphs in another engine than ONNX Runtime, as a cluster simulation does on a GPU slot. Thread-safe.</summary>
internal interface IGraphBackend
{
    /// <summary>Returns the requested outputs of one run in order, or null to leave the run to ONNX Runtime.</summary>
    /// <param name="graph">The graph's file.</param>
    /// <param name="inputs">All inputs of the graph, including the trained weights.</param>
    /// <param name="outputs">The names of the outputs, which are FP32.</param>
    /// <param name="onCpu">Runs the same inputs in ONNX Runtime, for comparison.</param>
    InferenceTensor[]? Run(
        DeviceFile graph,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        Func<InferenceTensor[]> onCpu
    );
}
