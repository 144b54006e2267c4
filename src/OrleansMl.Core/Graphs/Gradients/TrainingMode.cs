using OrleansMl.Core.Graphs.Gradients.Rules;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>Rewrites dropout and batch normalization to behave as in a training pass of the graph interpreter.</summary>
internal static class TrainingMode
{
    /// <summary>Puts batch normalization into inference mode, whichever mode it was exported in.</summary>
    public static void Reset(GraphProto graph)
    {
        foreach (var node in graph.Node.Where(node => node.OpType == "BatchNormalization"))
        {
            node.Attribute.RemoveWhere(attribute => attribute.Name == "training_mode");
            while (node.Output.Count > 1)
                node.Output.RemoveAt(1);
        }
    }

    /// <summary>Turns dropout into a product with its mask, because ONNX Runtime removes a Dropout node whose mask is unused.</summary>
    public static void RewriteDropout(ForwardNode op, bool isActive)
    {
        var x = op[0];
        var mask = op.RequireOutput(1, DataType.Bool);
        var ratio = op.Optional(1) ?? x.Constant(0.5);
        var drops = isActive && !op.Forward.IsFilledWith(ratio.Name, 0);

        // The writer would merge two nodes with the same input, which need independent masks.
        op.Forward.Graph.Node.Add(
            new NodeProto
            {
                OpType = "Dropout",
                Input = { x.Name, ratio.Name, mask.Constant(drops ? 1 : 0).Name },
                Output = { $"{mask.Name}/unused", mask.Name },
            }
        );
        op.ReplaceWith(drops ? x * (mask.Cast(x.Type) / (1 - ratio.Cast(x.Type))) : x);
    }

    /// <summary>Makes each batch normalization whose statistics are listed use the batch's statistics, and returns the new running statistics.</summary>
    public static Dictionary<string, Symbol> UseBatchStatistics(
        ForwardGraph forward,
        IReadOnlyList<string> statistics
    )
    {
        var running = statistics.ToDictionary(
            name => name,
            name => new Symbol(forward.Writer, name, DataType.Float)
        );
        foreach (var node in forward.Path.AllNodes)
        {
            if (
                node
                    is not {
                        OpType: "BatchNormalization",
                        Input: [_, _, _, var meanName, var varianceName]
                    }
                || !running.TryGetValue(meanName, out var oldMean)
                || !running.TryGetValue(varianceName, out var oldVariance)
            )
                continue;

            var op = new ForwardNode(forward, node);
            var count = NormalizationRules.CountPerChannel(op);
            var mean = NormalizationRules.SumPerChannel(op[0], op.Rank()) / count;
            var centered = op[0] - NormalizationRules.AlongChannels(mean, op.Rank());
            var squares = NormalizationRules.SumPerChannel(centered * centered, op.Rank());

            // One value per channel has no variance, so such a batch uses the running statistics and leaves them unchanged.
            var hasVariance = count.Compare("Greater", count.Constant(1));
            node.Input[3] = hasVariance.Choose(mean, oldMean).Name;
            node.Input[4] = hasVariance.Choose(squares / count, oldVariance).Name;
            forward.BatchNormalized.Add(node.Output[0]);

            var rate = hasVariance.Cast(count.Type) * (1 - op.Float("momentum", 0.9));
            running[meanName] = oldMean + ((mean - oldMean) * rate);
            running[varianceName] =
                oldVariance + (((squares / (count - 1).OneIfZero()) - oldVariance) * rate);
        }
        return running;
    }
}
