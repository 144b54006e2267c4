using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Inference;

/// <summary>A loaded model that can leave its graph to a device of another engine.</summary>
public interface IOffloadingSession : IInferenceSession
{
    /// <summary>Decodes and tokenizes on the calling thread, and passes the graph's inputs to the device in large batches.</summary>
    /// <param name="inputs">All inputs, validated.</param>
    /// <param name="outputs">The outputs to return, in order; empty for all.</param>
    /// <exception cref="Contracts.InvalidInputException">The model rejected the values.</exception>
    IReadOnlyList<InferenceTensor> RunOn(
        IGraphAccelerator device,
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs
    );
}
