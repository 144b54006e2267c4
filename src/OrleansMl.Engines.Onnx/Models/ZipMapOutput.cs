namespace OrleansMl.Engines.Onnx.Models;

/// <summary>A graph output that a ZipMap turns from a matrix of scores into one dictionary per row.</summary>
/// <param name="Node">The ZipMap.</param>
/// <param name="Tensors">The names of the dictionaries, from the graph's output back to the ZipMap's.</param>
internal sealed record ZipMapOutput(GraphNode Node, IReadOnlyList<string> Tensors)
{
    public string Name => Tensors[0];

    public static List<ZipMapOutput> Find(GraphOutline graph)
    {
        List<ZipMapOutput> found = [];
        foreach (var output in graph.Outputs)
        {
            var tensors = graph.Trace(output, node => node.Type == "Identity");
            if (
                graph.ProducerOf(tensors[^1]) is
                { Type: "ZipMap", Inputs.Count: 1, Classes.Count: > 0 } node
            )
                found.Add(new ZipMapOutput(node, tensors));
        }
        return found;
    }
}
