using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Worker.Packaging;

/// <summary>Stores and runs the graphs that share a package's frozen tensors.</summary>
/// <param name="folder">The package's folder.</param>
/// <param name="frozen">The tensors, whose files are in that folder.</param>
/// <param name="runner">ONNX Runtime.</param>
/// <param name="pulse">Reports that the worker is alive, and throws if its task was cancelled.</param>
internal sealed class PackageGraphs(
    PackageFolder folder,
    FrozenTensors frozen,
    IGraphRunner runner,
    Action pulse
)
{
    /// <summary>Returns weights as graph inputs.</summary>
    public static IReadOnlyList<InferenceTensor> ToInputs(IEnumerable<NamedParameter> weights) =>
        [
            .. weights.Select(weight => new InferenceTensor
            {
                Name = weight.Name,
                Datatype = "FP32",
                Shape = weight.Shape,
                Data = MemoryMarshal.AsBytes(weight.Values.Span).ToArray(),
            }),
        ];

    /// <summary>Returns the elements of an FP32 tensor.</summary>
    public static float[] FloatsOf(InferenceTensor tensor) =>
        MemoryMarshal.Cast<byte, float>(tensor.Data.Span).ToArray();

    /// <summary>Stores a graph.</summary>
    public DeviceFile Store(OnnxModel graph) => folder.Store(stream => frozen.Write(graph, stream));

    /// <summary>Returns a graph's outputs for each batch.</summary>
    public IReadOnlyList<IReadOnlyList<InferenceTensor>> RunEach(
        OnnxModel graph,
        IEnumerable<IReadOnlyList<InferenceTensor>> batches
    ) => runner.Run(Draft(graph), [.. batches]);

    /// <summary>Returns the elements of a graph's outputs, which must be FP32.</summary>
    public Dictionary<string, float[]> Run(
        OnnxModel graph,
        IReadOnlyList<InferenceTensor> inputs
    ) => RunEach(graph, [inputs])[0].ToDictionary(output => output.Name, FloatsOf);

    /// <summary>Returns the types and shapes of a graph's outputs.</summary>
    public IReadOnlyList<ProbedTensor> Probe(
        OnnxModel graph,
        IReadOnlyList<InferenceTensor> inputs
    ) => runner.Probe(Draft(graph), inputs);

    private string Draft(OnnxModel graph)
    {
        pulse();
        using var stream = File.Create(folder.DraftPath);
        frozen.Write(graph, stream);
        return folder.DraftPath;
    }
}
