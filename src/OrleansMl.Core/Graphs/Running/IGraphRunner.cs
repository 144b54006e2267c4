using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs.Gradients;

namespace OrleansMl.Core.Graphs.Running;

/// <summary>Runs the graphs that the cluster derives for devices. Unlike uploaded models, they may have external data.</summary>
public interface IGraphRunner
{
    /// <summary>Runs a graph as a device would, and returns its outputs for each batch.</summary>
    /// <param name="path">The ONNX file.</param>
    /// <param name="batches">For each run, tensors that include the graph's inputs.</param>
    /// <exception cref="InvalidDataException">The runtime failed. The message is a clause about the model.</exception>
    IReadOnlyList<IReadOnlyList<InferenceTensor>> Run(
        string path,
        IReadOnlyList<IReadOnlyList<InferenceTensor>> batches
    );

    /// <summary>Runs a graph without optimizing it, and returns the type and shape of each output.</summary>
    /// <exception cref="InvalidDataException">The runtime failed. The message is a clause about the model.</exception>
    IReadOnlyList<ProbedTensor> Probe(string path, IReadOnlyList<InferenceTensor> inputs);
}
