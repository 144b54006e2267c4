namespace OrleansMl.Engines.Onnx.Models;

/// <summary>A graph output that a ZipMap turns from a matrix of scores into one dictionary per row.</summary>
/// <param name="Name">The output's name.</param>
/// <param name="Node">The ZipMap.</param>
internal sealed record ZipMapOutput(string Name, GraphNode Node)
{
    public static List<ZipMapOutput> Find(GraphOutline graph)
    {
        List<ZipMapOutput> found = [];
        foreach (var output in graph.Outputs)
        {
            if (
                graph.ProducerOf(output) is
                { Type: "ZipMap", Inputs.Count: 1, Classes.Count: > 0 } node
            )
                found.Add(new ZipMapOutput(output, node));
        }
        return found;
    }
}
