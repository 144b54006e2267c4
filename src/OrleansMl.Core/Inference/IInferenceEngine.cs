using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Inference;

/// <summary>Loads models for inference. Implemented by Engines.Onnx.</summary>
public interface IInferenceEngine
{
    /// <summary>Reads an ONNX file's signature by loading the model once.</summary>
    /// <exception cref="Contracts.InvalidInputException">This engine cannot load the file; the message gives the reason.</exception>
    ModelSignature ReadSignature(string path);

    /// <summary>Reads a model that another tool made, rewrites what could not be served, and tries to run it.</summary>
    /// <param name="files">The ONNX file, followed by any external weight files.</param>
    /// <param name="target">A free path, and the prefix of others, for the files that this creates. Empty: read the one file as it is.</param>
    /// <exception cref="Contracts.InvalidInputException">The first file is not a model (the message names it), or a file is missing.</exception>
    ForeignModel Read(IReadOnlyList<ModelSourceFile> files, string target);

    /// <summary>Returns by how many bytes a file's weights grow when loading converts them to a wider type.</summary>
    long MeasureExpansion(string path) => 0;

    /// <summary>Loads a model and runs it once (invariant 7). Blocks; call it off the thread pool.</summary>
    /// <exception cref="Contracts.InvalidInputException">The file cannot be loaded, or its outputs do not match its signature.</exception>
    IInferenceSession Load(string path, ModelSignature signature);

    /// <summary>Loads a model like the other overload, and shares the weights that it has in common with loaded models.</summary>
    IInferenceSession Load(string path, ModelSignature signature, ModelPartFiles parts) =>
        Load(path, signature);

    /// <summary>Loads a model that will run once, in as little memory as possible. It is not tried first.</summary>
    IInferenceSession LoadForOneRun(string path, ModelSignature signature) => Load(path, signature);
}
