using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving;

/// <summary>Loads models for inference. Implemented by Engines.Onnx.</summary>
public interface IInferenceEngine
{
    /// <summary>Reads what an ONNX file takes and gives, by loading it once.</summary>
    /// <exception cref="Contracts.InvalidInputException">The file is no model that this engine can load; the message says why.</exception>
    ModelSignature ReadSignature(string path);

    /// <summary>Reads a model that another tool made, rewrites what could not be served, and tries to run it.</summary>
    /// <param name="files">The ONNX file, and those that hold its weights if any do.</param>
    /// <param name="target">A free path, and the prefix of others, for the files that this creates. Empty: read the one file as it is.</param>
    /// <exception cref="Contracts.InvalidInputException">The first file is no model, which the message calls by its name; or a file is missing.</exception>
    ForeignModel Read(IReadOnlyList<ModelSourceFile> files, string target);

    /// <summary>Loads a model and runs it once (invariant 7). Blocks; call it off the thread pool.</summary>
    /// <exception cref="Contracts.InvalidInputException">The file can't be loaded or gives other outputs than its signature says.</exception>
    IInferenceSession Load(string path, ModelSignature signature);
}
