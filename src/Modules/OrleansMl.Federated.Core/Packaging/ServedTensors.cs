using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Finds the tensors of a version's weights file in its ONNX graph.</summary>
public static class ServedTensors
{
    /// <summary>Returns each tensor's name in the graph by its name in the weights file. The two differ only within pretrained encoders.</summary>
    public static IReadOnlyDictionary<string, string> Names(ModelPlan plan)
    {
        var names = ParameterNames
            .Of(plan)
            .ToDictionary(tensor => tensor.Name, tensor => tensor.Name);
        foreach (var input in plan.Inputs.Where(input => input.Tuning is not null))
        {
            foreach (
                var (stored, weight) in ParameterNames
                    .OfTuning(input)
                    .Zip(input.Tuning!.Graph!.AllWeights())
            )
                names[stored.Name] = InEncoder(input, weight.Name);
        }

        return names;
    }

    /// <summary>Returns the adapters, with the names that their matrices have in the graph.</summary>
    public static IReadOnlyList<LoraAdapter> Adapters(ModelPlan plan) =>
        plan.Graph?.Adapters
        ??
        [
            .. from input in plan.Inputs
            from adapter in input.Tuning?.Graph!.Adapters ?? []
            select adapter with
            {
                Matrix = adapter.Matrix with { Name = InEncoder(input, adapter.Matrix.Name) },
            },
        ];

    /// <summary>Returns the name that a tensor of an input's pretrained encoder has in the graph.</summary>
    public static string InEncoder(InputPlan input, string tensor) =>
        ParameterNames.Parameter(ParameterNames.Encoder(input.Name), tensor);

    /// <summary>
    /// Returns the running variances of batch normalization. Server momentum and noise can push them below zero, so devices and versions
    /// use their absolute values. Clamping to zero would multiply a channel by 1/√ε instead.
    /// </summary>
    public static IReadOnlySet<string> Variances(GraphProto graph) =>
        graph
            .Node.SelectMany(OnnxNodes.WithNested)
            .Where(node => node is { OpType: "BatchNormalization", Input.Count: 5 })
            .Select(node => node.Input[4])
            .ToHashSet();
}
