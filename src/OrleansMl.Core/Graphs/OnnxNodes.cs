using Google.Protobuf.Collections;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs;

/// <summary>Reads the nodes and value declarations of an ONNX graph.</summary>
public static class OnnxNodes
{
    /// <summary>Returns a node's attribute, or null.</summary>
    public static AttributeProto? Find(this NodeProto node, string attribute) =>
        node.Attribute.FirstOrDefault(each => each.Name == attribute);

    /// <summary>Returns an integer attribute, or its default.</summary>
    public static long Integer(this NodeProto node, string attribute, long otherwise = 0) =>
        node.Find(attribute)?.I ?? otherwise;

    /// <summary>Names a node in a message: <c>the operator Loop (node 'decoder/loop')</c>.</summary>
    public static string Describe(this NodeProto node)
    {
        var domain = node.Domain is "" or "ai.onnx" ? "" : $"{node.Domain}.";
        var name =
            node.Name.Length > 0
                ? $"node '{node.Name}'"
                : $"the node that computes '{node.Output.FirstOrDefault()}'";
        return $"the operator {domain}{node.OpType} ({name})";
    }

    /// <summary>Returns a node's subgraphs, such as the branches of an <c>If</c>.</summary>
    public static IEnumerable<GraphProto> Subgraphs(this NodeProto node) =>
        node.Attribute.Select(attribute => attribute.G).OfType<GraphProto>();

    /// <summary>Returns a node followed by the nodes of its subgraphs, at any depth.</summary>
    public static IEnumerable<NodeProto> WithNested(this NodeProto node) =>
        node.Subgraphs().SelectMany(graph => graph.Node).SelectMany(WithNested).Prepend(node);

    /// <summary>Returns the tensors in a node's attributes and subgraphs.</summary>
    public static IEnumerable<TensorProto> NestedTensors(this NodeProto node) =>
        node.WithNested()
            .SelectMany(each =>
                each.Attribute.Select(attribute => attribute.T)
                    .OfType<TensorProto>()
                    .Concat(each.Subgraphs().SelectMany(graph => graph.Initializer))
            );

    /// <summary>Returns the tensors that a node reads, including those that its subgraphs take from the enclosing graph.</summary>
    public static IEnumerable<string> AllInputs(this NodeProto node) =>
        node.Input.Concat(node.Subgraphs().SelectMany(OuterNames)).Where(name => name.Length > 0);

    /// <summary>Returns a declared tensor's element type.</summary>
    public static DataType Type(this ValueInfoProto value) =>
        (DataType)(value.Type?.TensorType?.ElemType ?? 0);

    /// <summary>Returns a declared shape, with −1 for each open dimension; null if the rank is not declared.</summary>
    public static IReadOnlyList<long>? Shape(this ValueInfoProto value) =>
        value
            .Type?.TensorType?.Shape?.Dim.Select(size => size.DimValue > 0 ? size.DimValue : -1)
            .ToList();

    /// <summary>Removes the matching elements in linear time.</summary>
    public static void RemoveWhere<T>(this RepeatedField<T> items, Func<T, bool> matches)
    {
        List<T> kept = [.. items.Where(item => !matches(item))];
        items.Clear();
        items.AddRange(kept);
    }

    private static IEnumerable<string> OuterNames(GraphProto graph) =>
        graph
            .Node.SelectMany(AllInputs)
            .Concat(graph.Output.Select(output => output.Name))
            .Except(graph.Node.SelectMany(node => node.Output))
            .Except(graph.Initializer.Select(tensor => tensor.Name))
            .Except(graph.Input.Select(input => input.Name));
}
