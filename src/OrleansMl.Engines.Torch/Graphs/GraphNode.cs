using System.Collections.ObjectModel;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>A node during compilation: an ONNX node, or a fused group of them.</summary>
/// <param name="Source">The ONNX node that has its attributes and that messages name.</param>
/// <param name="Kind">The operator's name.</param>
/// <param name="Inputs">The tensors that it reads, followed by those that its subgraphs capture. An omitted input is empty.</param>
/// <param name="Outputs">The tensors that it computes. An unused output is empty.</param>
/// <param name="Run">The operator's function.</param>
internal sealed record GraphNode(
    NodeProto Source,
    string Kind,
    string[] Inputs,
    string[] Outputs,
    Func<NodeCall, GraphValue[]> Run
)
{
    /// <summary>The kind of an <c>Identity</c> that passes no gradient.</summary>
    public const string StopKind = "StopGradient";

    /// <summary>The compiled subgraphs by attribute name.</summary>
    public IReadOnlyDictionary<string, GraphProgram> Subgraphs { get; init; } =
        ReadOnlyDictionary<string, GraphProgram>.Empty;

    /// <summary>Whether the outputs depend only on constants and shapes, so that they can be kept until a shape changes.</summary>
    public bool IsStable { get; init; }

    /// <summary>The fraction of activations that it drops in training; 0 for most operators.</summary>
    public double DropoutRatio { get; init; }

    /// <summary>Whether it is a fused normalization of the last axis.</summary>
    public bool NormalizesLastAxis { get; init; }

    /// <summary>Whether it reads only the shape of its input.</summary>
    public bool ReadsOnlyShape => Kind is "Shape" or "Size";
}
