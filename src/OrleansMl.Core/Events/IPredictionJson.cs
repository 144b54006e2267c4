using System.Buffers;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Events;

/// <summary>
/// Reads and writes inference requests and responses in the HTTP API's JSON formats, so that other transports share them. Implemented by the
/// gateway. Thread-safe.
/// </summary>
public interface IPredictionJson
{
    /// <summary>Reads a body of <c>/predict</c>, <c>{"instances":[…]}</c>.</summary>
    /// <param name="unseen">Receives the categories that training never saw.</param>
    /// <param name="names">How errors name the instances; by default as in the body.</param>
    /// <exception cref="Contracts.InvalidInputException">An example is wrong; the message names it.</exception>
    IReadOnlyList<InferenceTensor> ReadInstances(
        ReadOnlyMemory<byte> utf8,
        ModelSignature signature,
        int maxInstances,
        ICollection<CellNote>? unseen = null,
        InstanceNames? names = null
    );

    /// <summary>Returns a writer for a number of instances; null unless each input is a scalar with a column of its own.</summary>
    IInstanceWriter? CreateInstanceWriter(ModelSignature signature, int instances);

    /// <summary>Writes a <c>/predict</c> response.</summary>
    void WritePredictions(
        IBufferWriter<byte> target,
        InferenceResponse response,
        ModelSignature signature
    );

    /// <summary>Reads a request of the Open Inference Protocol.</summary>
    /// <exception cref="Contracts.InvalidInputException">A tensor is wrong; the message names it.</exception>
    InferenceRequest ReadInference(ReadOnlyMemory<byte> utf8, ModelSignature signature);

    /// <summary>Writes an Open Inference Protocol response with all outputs.</summary>
    void WriteInference(IBufferWriter<byte> target, InferenceResponse response);
}
