using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>The values that an integer input of an imported graph can take.</summary>
/// <param name="Low">The smallest value.</param>
/// <param name="High">The largest value.</param>
/// <param name="Meaning">What the values are, for messages.</param>
public sealed record GraphInputRange(double Low, double High, string Meaning)
{
    /// <summary>Numbers and vectors are held as FP32, which skips integers above this.</summary>
    private const double MaxExactInteger = 1 << 24;

    /// <summary>Returns an input's range; null if it takes any floating-point number. An index past an embedding table would fail only in the step that reaches its row.</summary>
    /// <param name="source">The graph.</param>
    /// <param name="tensor">The input.</param>
    /// <param name="isExact">Whether the values come from a tensor column of integers, which are never rounded.</param>
    public static GraphInputRange? Of(
        TrainableGraph source,
        TensorSignature tensor,
        bool isExact = false
    )
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(tensor);
        if (FindSmallestTable(source.Index, tensor.Name) is { } rows)
            return new(0, isExact ? rows - 1 : Math.Min(MaxExactInteger, rows - 1), "token IDs");
        if (tensor.Datatype is "FP32" or "FP64")
            return null;

        var (low, high) = tensor.Datatype switch
        {
            "BOOL" => (0, 1),
            "UINT8" => (0, byte.MaxValue),
            "INT8" => (sbyte.MinValue, sbyte.MaxValue),
            "INT16" => (short.MinValue, short.MaxValue),
            "INT32" when isExact => (int.MinValue, int.MaxValue),
            _ when isExact => (long.MinValue, long.MaxValue),
            _ => (-MaxExactInteger, MaxExactInteger),
        };
        return new(low, high, "integers");
    }

    /// <summary>Returns whether a value is an integer in the range.</summary>
    public bool Contains(double value) => double.IsInteger(value) && value >= Low && value <= High;

    /// <summary>Returns the rows of the smallest embedding table that an input indexes, directly or after a cast or reshape.</summary>
    private static long? FindSmallestTable(GraphIndex index, string input)
    {
        List<long?> tables = [];
        HashSet<string> seen = [input];
        Queue<string> open = new(seen);
        while (open.TryDequeue(out var tensor))
        {
            foreach (var (node, position) in index.UsesOf(tensor))
            {
                if (node.OpType == "Gather" && position == 1 && node.Integer("axis") == 0)
                    tables.Add(index.InitializerOf(node.Input[0])?.Dims.FirstOrDefault());
                else if (
                    position == 0
                    && KeepsValues(node)
                    && node.Output is [var output]
                    && seen.Add(output)
                )
                    open.Enqueue(output);
            }
        }
        return tables.Min();
    }

    private static bool KeepsValues(NodeProto node) =>
        node.OpType
            is "Identity"
                or "Reshape"
                or "Flatten"
                or "Squeeze"
                or "Unsqueeze"
                or "Transpose"
        || (
            node.OpType == "Cast"
            && (TensorProto.Types.DataType)node.Integer("to")
                is TensorProto.Types.DataType.Int32
                    or TensorProto.Types.DataType.Int64
        );
}
