using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Acceleration;

namespace OrleansMl.Engines.Onnx.Serving.Acceleration;

/// <summary>A session on a GPU, with the results of its checks.</summary>
internal sealed class OnnxAcceleratorSession(
    OnnxInferenceSession session,
    IReadOnlyDictionary<string, int> cpuNodes,
    double difference
) : IAcceleratorSession
{
    public ModelSignature Signature => session.Signature;

    // A run may wait for other models' runs.
    public long? InlineVolume => null;

    public IReadOnlyDictionary<string, int> CpuNodes => cpuNodes;

    public double Difference => difference;

    public IReadOnlyList<InferenceTensor> Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory = null
    ) => session.Run(inputs, outputs, memory);

    public void Dispose() => session.Dispose();
}
