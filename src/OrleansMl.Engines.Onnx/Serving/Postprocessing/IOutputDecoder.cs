using OrleansMl.Contracts.Serving;

namespace OrleansMl.Engines.Onnx.Serving.Postprocessing;

/// <summary>Implements an <see cref="Core.Preprocessing.OutputPostprocessing"/>. It feeds the graph itself, because a row may take several runs. Thread-safe.</summary>
internal interface IOutputDecoder
{
    /// <summary>Returns each row's prediction.</summary>
    /// <param name="input">The request's texts or image files.</param>
    /// <param name="divide">Divides graph rows of some lengths into runs.</param>
    /// <param name="run">Runs the graph on its own inputs, and returns the step's tensor.</param>
    IEnumerable<byte[]> Decode(
        InferenceTensor input,
        Func<int[], IEnumerable<int[]>> divide,
        Func<InferenceTensor[], InferenceTensor> run
    );
}
