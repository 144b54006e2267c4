using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs;

/// <summary>Rewrites ONNX's two loss operators into ones that the interpreter and the gradient rules know.</summary>
internal static class LossOperators
{
    /// <summary>Rewrites a model's main graph in place.</summary>
    public static void Expand(OnnxModel model)
    {
        var graph = model.Graph;
        if (!graph.Node.Any(IsLoss))
            return;

        OpsetUpgrade.Apply(model, GraphGradients.MinOpset);
        var writer = new GraphWriter(graph);
        var constants = graph.Initializer.Count;
        var losses = graph.Node.Where(IsLoss).ToList();
        losses.ForEach(node => Expand(writer, node));
        graph.Node.RemoveWhere(IsLoss);

        // Class weights would look like an embedding table.
        model.Literals.UnionWith(
            graph
                .Initializer.Index()
                .Where(tensor =>
                    tensor.Index >= constants
                    || losses.Exists(node => node.Input.ElementAtOrDefault(2) == tensor.Item.Name)
                )
                .Select(tensor => tensor.Item.Name)
        );
        graph.SortNodes();
    }

    private static bool IsLoss(NodeProto node) =>
        node
            is {
                OpType: "SoftmaxCrossEntropyLoss" or "NegativeLogLikelihoodLoss",
                Domain: "" or "ai.onnx",
                Input.Count: >= 2,
                Output.Count: > 0
            };

    private static void Expand(GraphWriter writer, NodeProto node)
    {
        var scores = new Symbol(writer, node.Input[0], DataType.Undefined);
        if (node.OpType == "SoftmaxCrossEntropyLoss")
            scores = scores.Apply("LogSoftmax", Integer("axis", 1));
        if (node.Output is [_, { Length: > 0 } logProbabilities])
            writer.Node("Identity", [scores.Name], output: logProbabilities);

        var labels = new Symbol(writer, node.Input[1], DataType.Undefined).Cast(DataType.Int64);
        var isIgnored = labels.Compare(
            "Equal",
            labels.Constant(node.Integer("ignore_index", int.MinValue))
        );
        var classes = isIgnored.Choose(labels.Constant(0), labels);
        var picked = scores
            .Apply("GatherElements", classes.Unsqueeze(1), Integer("axis", 1))
            .Apply("Squeeze", labels.Vector(1));

        var weights = isIgnored.Apply("Not").Apply("CastLike", scores);
        if (node.Input is [_, _, { Length: > 0 } classWeights])
            weights *= new Symbol(writer, classWeights, DataType.Undefined).Apply(
                "Gather",
                classes
            );

        var losses =
            isIgnored.Choose(labels.Constant(0).Apply("CastLike", scores), -picked) * weights;
        var result = node.Find("reduction")?.S.ToStringUtf8() switch
        {
            "none" => losses,
            "sum" => Total(losses),
            _ => Total(losses) / Total(weights),
        };
        writer.Node("Identity", [result.Name], output: node.Output[0]);
    }

    private static Symbol Total(Symbol values) => values.Apply("ReduceSum", Integer("keepdims", 0));
}
