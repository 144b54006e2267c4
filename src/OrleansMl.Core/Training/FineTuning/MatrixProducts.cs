using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Finds the dense layers of a graph: the <c>MatMul</c> and <c>Gemm</c> nodes whose second operand is a weight matrix.</summary>
internal static class MatrixProducts
{
    /// <summary>Returns the initializer that a node multiplies by, and whether it is stored as outputs × inputs; null for any other node.</summary>
    public static (string Matrix, bool IsTransposed)? Of(GraphIndex index, NodeProto node)
    {
        if (
            node is not { OpType: "MatMul" or "Gemm", Input: [_, var operand, ..] }
            || node.Integer("transA") != 0
            || node.Find("alpha") is { F: not 1 }
            || node.Find("beta") is { F: not 1 }
        )
            return null;

        var isTransposed = node.Integer("transB") != 0;
        while (index.ProducerOf(operand) is { Input: [var source] } view && IsView(view))
        {
            isTransposed ^= view.OpType == "Transpose" && view.Find("perm") is not { Ints: [0, 1] };
            operand = source;
        }
        return index.InitializerOf(operand) is { Dims.Count: 2 } ? (operand, isTransposed) : null;
    }

    /// <summary>Returns the products with a matrix; none if the matrix is also used in another way, such as an embedding that is tied to it.</summary>
    public static IReadOnlyList<NodeProto> With(GraphIndex index, string matrix)
    {
        List<NodeProto> products = [];
        Stack<string> pending = new([matrix]);
        while (pending.TryPop(out var tensor))
        {
            foreach (var (node, input) in index.UsesOf(tensor))
            {
                if (IsView(node))
                    pending.Push(node.Output[0]);
                else if (input == 1 && Of(index, node) is not null)
                    products.Add(node);
                else
                    return [];
            }
        }
        return products.DistinctBy(node => Of(index, node)).Count() == 1 ? products : [];
    }

    /// <summary>Returns the node that adds a constant bias to a product, if nothing else reads the product.</summary>
    public static NodeProto? BiasOf(GraphIndex index, NodeProto product) =>
        index.UsesOf(product.Output[0]).ToList()
            is [({ OpType: "Add", Input.Count: 2 } sum, < 2 and var input)]
        && index.InitializerOf(sum.Input[1 - input]) is not null
            ? sum
            : null;

    private static bool IsView(NodeProto node) =>
        node is { OpType: "Transpose" or "Identity" or "Cast", Input.Count: 1, Output.Count: 1 };
}
