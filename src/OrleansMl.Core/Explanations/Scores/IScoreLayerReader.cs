using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Explanations.Scores;

/// <summary>Finds the trees or the linear layer in a model file. Implemented by Engines.Onnx.</summary>
public interface IScoreLayerReader
{
    /// <summary>Returns the last such layers on the way to an output; none if the file has none that can be read. Blocks; call it off the thread pool.</summary>
    /// <param name="onnx">The ONNX file, which must be seekable.</param>
    /// <param name="signature">The model's signature.</param>
    /// <param name="output">The name of an output.</param>
    IReadOnlyList<SplitModel> Read(Stream onnx, ModelSignature signature, string output);
}
