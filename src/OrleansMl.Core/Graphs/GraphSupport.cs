using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>Decides, without LibTorch, whether the graph interpreter can run a node.</summary>
public static class GraphSupport
{
    /// <summary>Returns why a node cannot be trained, as a clause that names its operator; null if it can.</summary>
    public static string? FindObstacle(NodeProto node) =>
        node.Domain is "" or "ai.onnx" ? null : $"{node.Describe()} is not supported";
}
