namespace OrleansMl.Client.Serving;

/// <summary>The encoding of tensors over HTTP.</summary>
public enum TensorFormat
{
    /// <summary>Tensor elements are sent as JSON numbers and strings.</summary>
    Json,

    /// <summary>Tensor elements are sent as raw bytes after the JSON, using the binary tensor extension of the Open Inference Protocol.</summary>
    Binary,
}
