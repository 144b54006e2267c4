namespace OrleansMl.Client.Models;

/// <summary>A file of a model version.</summary>
public enum ModelFile
{
    /// <summary>The ONNX graph used for serving, including preprocessing.</summary>
    Onnx = 0,

    /// <summary>The weights from which training can continue, as safetensors. Imported model versions have no weights file.</summary>
    Weights = 1,

    /// <summary>
    /// An imported ONNX file as it was uploaded, before its graph was rewritten for serving. If the model was not imported, you get the
    /// <see cref="Onnx"/> file.
    /// </summary>
    Original = 2,
}
