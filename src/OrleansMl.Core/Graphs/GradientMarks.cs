using System.Globalization;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>
/// Reads the node metadata that says where a gradient ends, for which ONNX has no operator. Inference runtimes ignore metadata, so a marked
/// graph is served like any other.
/// </summary>
public static class GradientMarks
{
    /// <summary>Marks an <c>Identity</c> that passes no gradient, like PyTorch's <c>detach</c>.</summary>
    public const string StopKey = "orleansml.stop_gradient";

    /// <summary>Holds the row of an embedding's <c>Gather</c> that gets no gradient: PyTorch's <c>padding_idx</c>.</summary>
    public const string PaddingKey = "orleansml.padding_index";

    /// <summary>Returns whether a node returns its input without passing a gradient back.</summary>
    public static bool StopsGradient(this NodeProto node) =>
        node.OpType == "Identity" && node.MetadataProps.Any(entry => entry.Key == StopKey);

    /// <summary>Returns the padding row of a <c>Gather</c> along the first axis; null if it has none.</summary>
    public static long? PaddingIndex(this NodeProto node) =>
        long.TryParse(
            node.MetadataProps.FirstOrDefault(entry => entry.Key == PaddingKey)?.Value,
            CultureInfo.InvariantCulture,
            out var index
        )
        && node.Integer("axis") == 0
            ? index
            : null;

    /// <summary>Removes a node's metadata, except for these marks.</summary>
    public static void KeepOnlyMarks(this NodeProto node) =>
        node.MetadataProps.RemoveWhere(entry => entry.Key is not (StopKey or PaddingKey));
}
