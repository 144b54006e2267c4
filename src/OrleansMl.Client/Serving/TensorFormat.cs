namespace OrleansMl.Client.Serving;

/// <summary>The encoding of tensors over HTTP.</summary>
public enum TensorFormat
{
    /// <summary>JSON numbers and strings.</summary>
    Json,

    /// <summary>Raw bytes after the JSON, using the protocol's binary tensor extension.</summary>
    Binary,
}
