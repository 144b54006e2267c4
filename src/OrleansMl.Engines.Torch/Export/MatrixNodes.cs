using OrleansMl.Core.Graphs;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>Writes common operations on matrices that have one row per example.</summary>
internal static class MatrixNodes
{
    public static string Cast(this GraphWriter graph, string x, DataType type) =>
        graph.Node("Cast", [x], [Integer("to", (long)type)]);

    public static string JoinColumns(this GraphWriter graph, IReadOnlyList<string> matrices) =>
        matrices is [var only] ? only : graph.Node("Concat", matrices, [Integer("axis", 1)]);

    public static IReadOnlyList<string> SplitColumns(
        this GraphWriter graph,
        string x,
        long[] widths
    ) =>
        widths.Length == 1
            ? [x]
            : graph.Outputs(
                "Split",
                [x, graph.Integers(widths)],
                [Integer("axis", 1)],
                widths.Length
            );

    /// <summary>Returns N × width floats: 1 at each position that a row lists, and 0 elsewhere.</summary>
    public static string MultiHot(
        this GraphWriter graph,
        string positions,
        long width,
        bool countsRepeats = false
    )
    {
        var shape = graph.Node("Shape", [positions]);
        var rows = graph.Node(
            "Slice",
            [shape, graph.Integers(0), graph.Integers(1), graph.Integers(0)]
        );
        var zeros = graph.Node(
            "ConstantOfShape",
            [graph.Node("Concat", [rows, graph.Integers(width)], [Integer("axis", 0)])]
        );
        return graph.Node(
            "ScatterElements",
            [zeros, positions, graph.Node("Expand", [graph.Floats([], 1), shape])],
            countsRepeats ? [Integer("axis", 1), Text("reduction", "add")] : [Integer("axis", 1)]
        );
    }
}
