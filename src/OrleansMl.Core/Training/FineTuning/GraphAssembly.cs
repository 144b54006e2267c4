using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Tasks.OwnLosses;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>
/// An imported graph with the nodes that its plan adds. Training and the exported model share these nodes, so they cannot compute
/// different things.
/// </summary>
/// <param name="Model">A copy of the graph, without what the plan does not use.</param>
/// <param name="Readouts">The tensor with the values of each of the plan's readouts.</param>
public sealed record GraphAssembly(OnnxModel Model, IReadOnlyList<string> Readouts)
{
    /// <summary>Keeps the mean of a sequence without any tokens at zero.</summary>
    private const float MinCount = 1e-9f;

    /// <summary>Assembles the graph that is served. Its adapters are still to be merged into its weights.</summary>
    public static GraphAssembly ForServing(TrainableGraph source, GraphPlan plan)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(plan);
        var model = source.Model.Clone();
        foreach (var (tensor, name) in plan.Renamed)
            model.Graph.Rename(tensor, name);

        model.Graph.KeepOnly([
            .. plan.Readouts().Select(readout => plan.FinalName(readout.Tensor)),
            .. plan.KeptOutputs.Select(output => output.Name),
        ]);
        model.Graph.Input.RemoveWhere(input => plan.Inputs.All(bound => !bound.Fills(input.Name)));

        PreprocessedInputs.UpdateMetadata(model, plan);
        StoredLoss.Discard(model);
        if (plan.Objective is { } objective)
        {
            var graph = new ObjectiveGraph(model, plan);
            objective.WriteOutputs(graph);
            return new(model, [objective.WriteStatistics(graph).Name]);
        }

        var writer = new GraphWriter(model.Graph);
        return new(
            model,
            [
                .. plan.Readouts()
                    .Select(readout => Write(writer, readout, plan.FinalName(readout.Tensor))),
            ]
        );
    }

    /// <summary>Assembles the graph that is trained, with adapters of zeros.</summary>
    public static GraphAssembly ForTraining(TrainableGraph source, GraphPlan plan)
    {
        var assembly = ForServing(source, plan);
        AddAdapters(assembly.Model.Graph, plan.Adapters);
        assembly.Model.Graph.KeepOnly(assembly.Readouts);
        return assembly;
    }

    /// <summary>Removes an objective's nodes and targets from a model that is about to be served. A graph's own loss is stored in its metadata.</summary>
    public static void DetachObjective(OnnxModel model, TrainableGraph source, GraphPlan plan)
    {
        if (plan.Objective is null)
            return;

        StoredLoss.Detach(
            model,
            plan.Objective is OwnLoss loss ? source.Index.DeclarationOf(loss.Tensor) : null,
            [
                ObjectiveGraph.LabelsInput,
                .. plan
                    .Inputs.Where(input => input.IsLossOnly)
                    .SelectMany(input => input.TensorNames()),
            ]
        );
    }

    /// <summary>Adds adapters of zeros to a graph, whose nodes must be sorted afterwards.</summary>
    public static void AddAdapters(GraphProto graph, IReadOnlyList<LoraAdapter> adapters)
    {
        var index = new GraphIndex(graph);
        var writer = new GraphWriter(graph);
        var layers = adapters
            .SelectMany(adapter =>
                MatrixProducts
                    .With(index, adapter.Matrix.Name)
                    .Select(product =>
                        (
                            Adapter: adapter,
                            Input: product.Input[0],
                            Last: MatrixProducts.BiasOf(index, product) ?? product
                        )
                    )
            )
            .ToList();

        foreach (
            var factor in adapters.SelectMany(adapter => new[] { adapter.Down(), adapter.Up() })
        )
            writer.Weights(factor.Name, factor.Shape, new float[factor.ToSpec().Elements]);

        // The correction follows the bias, so that the interpreter still fuses the frozen product with it.
        foreach (var (adapter, input, last) in layers)
        {
            var output = last.Output[0];
            var frozen = $"{last.Output[0]}/frozen";
            last.Output[0] = frozen;
            var up = writer.Node("Mul", [adapter.Up().Name, writer.Floats([], adapter.Scale)]);
            var correction = writer.Node(
                "MatMul",
                [
                    writer.Node("MatMul", [input, LikeMatrix(adapter, adapter.Down().Name)]),
                    LikeMatrix(adapter, up),
                ]
            );
            writer.Node("Add", [frozen, correction], output: output);
        }

        // A graph in double precision reads its FP32 parameters through a cast.
        string LikeMatrix(LoraAdapter adapter, string factor) =>
            index
                .UsesOf(adapter.Matrix.Name)
                .Any(use => use.Node.Integer("to") == (long)TensorProto.Types.DataType.Double)
                ? writer.Node(
                    "Cast",
                    [factor],
                    [GraphWriter.Integer("to", (long)TensorProto.Types.DataType.Double)]
                )
                : factor;
    }

    // Only operators that have kept their form since opset 7 are used.
    private static string Write(GraphWriter writer, GraphReadout readout, string tensor)
    {
        var x = ToFloat(writer, tensor);
        var pooled = readout switch
        {
            { Pooling: GraphPooling.Flatten } => x,
            { Pooling: GraphPooling.First } => writer.Node(
                "Gather",
                [x, writer.Integers(0)],
                [GraphWriter.Integer("axis", readout.IsChannelsFirst ? 2 : 1)]
            ),
            { IsChannelsFirst: true } => writer.Node("GlobalAveragePool", [x]),
            { Mask: { } mask } => MaskedMean(writer, x, ToFloat(writer, mask)),
            _ => Mean(writer, x, readout.Width),
        };
        var rows = writer.Node("Flatten", [pooled], [GraphWriter.Integer("axis", 1)]);
        if (readout.LogOddsSign == 0)
            return rows;

        var weight = readout.LogOddsSign / (float)readout.Width;
        return writer.Node(
            "MatMul",
            [rows, writer.Floats([2 / readout.Width, readout.Width], -weight, weight)]
        );
    }

    private static string Mean(GraphWriter writer, string x, int width)
    {
        var positions = writer.Node("Reshape", [x, writer.Integers(0, -1, width)]);
        var channels = writer.Node(
            "Transpose",
            [positions],
            [GraphWriter.IntegerList("perm", 0, 2, 1)]
        );
        return writer.Node("GlobalAveragePool", [channels]);
    }

    private static string MaskedMean(GraphWriter writer, string x, string mask)
    {
        var row = writer.Node("Reshape", [mask, writer.Integers(0, 1, -1)]);
        var count = writer.Node(
            "MatMul",
            [row, writer.Node("Reshape", [mask, writer.Integers(0, -1, 1)])]
        );
        return writer.Node(
            "Div",
            [
                writer.Node("MatMul", [row, x]),
                writer.Node("Add", [count, writer.Floats([], MinCount)]),
            ]
        );
    }

    private static string ToFloat(GraphWriter writer, string tensor) =>
        writer.Node(
            "Cast",
            [tensor],
            [GraphWriter.Integer("to", (long)TensorProto.Types.DataType.Float)]
        );
}
