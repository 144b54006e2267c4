namespace OrleansMl.Engines.Onnx.Tests.Serving;

/// <summary>The result of comparing a model with plain ONNX Runtime.</summary>
internal enum ModelVerdictKind
{
    /// <summary>The outputs match.</summary>
    Same,

    /// <summary>The runtime itself rejects the model.</summary>
    Rejected,

    /// <summary>It has a type that the protocol has no name for.</summary>
    Unnamed,

    /// <summary>Only this engine rejects the model or returns different outputs.</summary>
    Wrong,
}
