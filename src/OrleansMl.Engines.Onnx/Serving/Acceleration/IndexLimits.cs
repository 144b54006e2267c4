using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Serving.Acceleration;

/// <summary>
/// The sizes of the tables that a graph's inputs index, as token IDs index an embedding. The CPU rejects an index outside its table, but a
/// GPU would return arbitrary values.
/// </summary>
internal sealed class IndexLimits
{
    private readonly Dictionary<string, long> _sizes = new(StringComparer.Ordinal);

    public IndexLimits(OnnxModel model, GraphOutline outline)
    {
        var tables = model.Graph.Initializer.ToLookup(table => table.Name, StringComparer.Ordinal);
        foreach (var node in model.Graph.Node)
        {
            if (node is not { OpType: "Gather", Input: [var data, var indexes] })
                continue;

            var axis = node.Attribute.FirstOrDefault(each => each.Name == "axis")?.I ?? 0;
            if (tables[data].FirstOrDefault()?.Dims is not { } shape || axis >= shape.Count)
                continue;

            var size = shape[(int)(axis < 0 ? axis + shape.Count : axis)];
            var input = outline.SourceOf(indexes);
            _sizes[input] = Math.Min(size, _sizes.GetValueOrDefault(input, size));
        }
    }

    /// <exception cref="InvalidInputException">An index is outside its table.</exception>
    public void Check(InferenceTensor input)
    {
        if (!_sizes.TryGetValue(input.Name, out var size))
            return;

        if (input.Datatype == "INT64")
        {
            foreach (var index in MemoryMarshal.Cast<byte, long>(input.Data.Span))
                Check(input.Name, index, size);
        }
        else if (input.Datatype == "INT32")
        {
            foreach (var index in MemoryMarshal.Cast<byte, int>(input.Data.Span))
                Check(input.Name, index, size);
        }
    }

    private static void Check(string input, long index, long size)
    {
        if (index < -size || index >= size)
            throw new InvalidInputException(
                $"input '{input}': expected indexes from {-size} to {size - 1}, got {index}."
            );
    }
}
