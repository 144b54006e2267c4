using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Engines.Onnx.Serving.Preprocessing;

/// <summary>Runs a graph whose inputs are not those of a request.</summary>
internal interface IPreprocessor
{
    /// <summary>The graph's outputs that postprocessing replaces. They are not in the signature, but the check of an export asks for them.</summary>
    IReadOnlyList<TensorSignature> Scores { get; }

    /// <summary>Returns the outputs in the request's row order.</summary>
    /// <param name="inputs">The request's inputs.</param>
    /// <param name="outputs">The requested outputs.</param>
    /// <param name="run">Runs the graph on its own inputs, and returns the named outputs.</param>
    /// <param name="scale">Multiplies the size of each run.</param>
    InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<InferenceTensor[], string[], InferenceTensor[]> run,
        int scale = 1
    );
}
