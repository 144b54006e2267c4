namespace OrleansMl.Engines.Onnx.Tests.Serving;

/// <summary>How a model does here beside the runtime alone.</summary>
internal enum ModelVerdictKind
{
    /// <summary>It gives the same.</summary>
    Same,

    /// <summary>The runtime itself rejects the model.</summary>
    Rejected,

    /// <summary>It has a type that the protocol has no name for.</summary>
    Unnamed,

    /// <summary>Only this engine rejects the model or returns different outputs.</summary>
    Wrong,
}
