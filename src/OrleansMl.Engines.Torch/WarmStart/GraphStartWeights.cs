using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.WarmStart;

/// <summary>Reads the final layers of an imported graph that heads with more classes replace.</summary>
internal static class GraphStartWeights
{
    /// <summary>Returns each replaced layer's arrays, under the names of the head that takes its place.</summary>
    public static Dictionary<string, (IReadOnlyList<long> Shape, float[] Values)> Read(
        ModelPlan plan,
        TrainableGraph source
    )
    {
        Dictionary<string, (IReadOnlyList<long>, float[])> arrays = [];
        foreach (var (head, read) in plan.Heads.Zip(plan.Graph!.Heads))
        {
            if (read.Replaces is not { } layer)
                continue;

            var name = ParameterNames.Layer(ParameterNames.Head(head.Name), 0);
            arrays[ParameterNames.Parameter(name, ParameterNames.Weight)] = (
                [layer.Outputs, layer.Inputs],
                layer.ReadWeights(source)
            );
            arrays[ParameterNames.Parameter(name, ParameterNames.Bias)] = (
                [layer.Outputs],
                layer.ReadBias(source)
            );
        }
        return arrays;
    }
}
