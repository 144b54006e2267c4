using System.Text;
using OrleansMl.Core.Serving;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>What a model's main graph tells that ONNX Runtime doesn't.</summary>
internal sealed class GraphOutline
{
    private const int MostKnown = 500;
    private readonly List<GraphNode> _nodes = [];
    private readonly HashSet<string> _shaped = [];

    private GraphOutline() { }

    /// <summary>What the model can be tried with.</summary>
    public ModelFileMetadata Facts =>
        new(
            [.. _nodes.SelectMany(node => node.Texts).Take(MostKnown)],
            [.. _nodes.SelectMany(node => node.Integers).Take(MostKnown)],
            _nodes
                .Find(node => node.Type is "DynamicQuantizeLinear" or "DynamicQuantizeMatMul")
                ?.Type
        );

    /// <summary>Whether the file declares a shape for an input or output; that of a scalar is one, too.</summary>
    public bool HasShape(string tensor) => _shaped.Contains(tensor);

    /// <summary>Whether an input's elements come to an operator that has a place for missing ones.</summary>
    public bool TakesMissing(string input)
    {
        var reached = new HashSet<string>() { input };
        // Nodes are sorted by what they need.
        foreach (var node in _nodes)
        {
            if (!node.Inputs.Exists(reached.Contains))
                continue;
            if (node.TakesMissing)
                return true;
            if (node.PassesOn)
                reached.UnionWith(node.Outputs);
        }
        return false;
    }

    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static GraphOutline Read(ReadOnlySpan<byte> model)
    {
        var outline = new GraphOutline();
        var fields = new ProtoFields(model);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.ModelGraph && fields.HasContent)
                outline.ReadGraph(fields.Content);
        }
        return outline;
    }

    private void ReadGraph(ReadOnlySpan<byte> graph)
    {
        var fields = new ProtoFields(graph);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.GraphNode)
                _nodes.Add(GraphNode.Read(fields.Content));
            else if (
                fields.Field is OnnxFields.GraphInput or OnnxFields.GraphOutput
                && Shaped(fields.Content) is { } name
            )
                _shaped.Add(name);
        }
    }

    // The name of an input or output whose type has a shape.
    private static string? Shaped(ReadOnlySpan<byte> value)
    {
        string? name = null;
        var isShaped = false;
        var fields = new ProtoFields(value);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.ValueName)
                name = Encoding.UTF8.GetString(fields.Content);
            else if (fields.Field == OnnxFields.ValueType)
                isShaped = Has(fields.Content, OnnxFields.TypeTensor, OnnxFields.TensorTypeShape);
        }
        return isShaped ? name : null;
    }

    private static bool Has(ReadOnlySpan<byte> message, int field, int inner)
    {
        var fields = new ProtoFields(message);
        while (fields.Read())
        {
            if (fields.Field != field || !fields.HasContent)
                continue;
            var inside = new ProtoFields(fields.Content);
            while (inside.Read())
            {
                if (inside.Field == inner)
                    return true;
            }
        }
        return false;
    }
}
