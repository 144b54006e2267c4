using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving;

namespace OrleansMl.Core.Inference;

/// <summary>A loaded model, shared by threads. Disposing waits for calls in flight.</summary>
public interface IInferenceSession : IDisposable
{
    ModelSignature Signature { get; }

    /// <summary>
    /// The largest <see cref="InferenceVolume"/> that takes well under a millisecond, estimated at load time. Such calls may run inline on the
    /// caller's thread before real timings exist. Null if no call may ever run inline.
    /// </summary>
    long? InlineVolume { get; }

    /// <summary>The weights that other sessions can use too; null if there are none.</summary>
    SharedWeights? SharedWeights => null;

    SessionEngine Engine => new(SessionEngine.OnnxRuntime);

    /// <summary>Runs the model on validated inputs.</summary>
    /// <param name="inputs">All inputs. The model reads their memory in place.</param>
    /// <param name="outputs">The outputs to return, in order; empty for all.</param>
    /// <param name="memory">The pool to rent output buffers from; null to allocate on the managed heap.</param>
    /// <exception cref="Contracts.InvalidInputException">The model rejected the values.</exception>
    IReadOnlyList<InferenceTensor> Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory = null
    );
}
