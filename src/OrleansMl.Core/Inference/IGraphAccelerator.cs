using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Inference;

/// <summary>Runs a model's graph on an accelerator of another engine. Thread-safe.</summary>
public interface IGraphAccelerator
{
    /// <summary>Returns the outputs of one batch.</summary>
    /// <param name="inputs">The graph's own inputs, after preprocessing.</param>
    /// <param name="outputs">The names of the outputs to return, in order.</param>
    /// <param name="onCpu">Runs the same batch in the serving engine.</param>
    InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        Func<InferenceTensor[]> onCpu
    );
}
