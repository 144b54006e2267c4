using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.Graphs;

/// <summary>The part of a model that the graph interpreter runs for inference on a GPU. A silo and a worker arrive at the same result.</summary>
public sealed class InferenceGraph
{
    private InferenceGraph(TrainableGraph source, IReadOnlyList<string> outputs)
    {
        Source = source;
        Outputs =
        [
            .. source
                .Model.Graph.Output.Select(output => output.Name)
                .Where(name => outputs.Count == 0 || outputs.Contains(name))
                .Select(OutputOf),
        ];
        Tensors = [.. Outputs.Select(output => output.Tensor).Distinct()];
    }

    /// <summary>The prepared model.</summary>
    public TrainableGraph Source { get; }

    /// <summary>The graph's requested outputs.</summary>
    public IReadOnlyList<InferenceGraphOutput> Outputs { get; }

    /// <summary>The tensors that the device computes.</summary>
    public IReadOnlyList<string> Tensors { get; }

    /// <summary>Reads a model's file, which must outlive the result.</summary>
    /// <param name="outputs">The outputs to compute; empty for all.</param>
    /// <param name="obstacle">Why the model cannot run on a GPU, as a clause; null if it can.</param>
    /// <returns>The graph, or null if there is an obstacle.</returns>
    public static InferenceGraph? TryRead(
        Func<Stream> open,
        ModelSignature signature,
        IReadOnlyList<string> outputs,
        out string? obstacle
    )
    {
        try
        {
            var graph = new InferenceGraph(TrainableGraph.Read(open), outputs);
            obstacle = graph.Source.FindObstacle(graph.Tensors)
                ?? graph.FindBatchObstacle(signature);
            return obstacle is null ? graph : null;
        }
        catch (InvalidDataException error)
        {
            obstacle = error.Message.TrimEnd('.');
            return null;
        }
    }

    // LibTorch has no strings, so the device returns the index of a class, and the host looks up its label.
    private InferenceGraphOutput OutputOf(string name) =>
        Source.Index.ProducerOf(name) is { OpType: "Gather", Input: [var table, var index] }
        && Source.Index.InitializerOf(table) is { Dims.Count: 1 } labels
        && labels.Type() is TensorProto.Types.DataType.String
            ? new(name, index, [.. labels.StringData.Select(label => label.ToByteArray())])
            : new(name, name, Labels: null);

    // A batch that does not fit into the device's memory is split by rows.
    private string? FindBatchObstacle(ModelSignature signature)
    {
        if (signature.Inputs.FirstOrDefault(input => input.Optional) is { } optional)
            return $"its input '{optional.Name}' is optional";

        return
            signature
                .Inputs.Concat(
                    signature.Outputs.IntersectBy(Outputs.Select(output => output.Name), output =>
                        output.Name
                    )
                )
                .FirstOrDefault(tensor => tensor.Shape is not [< 0, ..])
                is { } unbatched
            ? $"the first dimension of '{unbatched.Name}' is not a batch of any size"
            : null;
    }
}
