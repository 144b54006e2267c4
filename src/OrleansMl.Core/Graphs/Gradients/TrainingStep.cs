using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients;

/// <summary>Derives one step of a default fine-tuning run as a graph, which a model's author can compare with the original's step.</summary>
public static class TrainingStep
{
    /// <summary>
    /// Returns a graph without dropout that has an output for each trained parameter's gradient and each updated statistic. Its inputs are
    /// the model's inputs, its parameters and statistics, and <c>seed/0</c>, <c>seed/1</c> and so on: the loss's gradient for each tensor.
    /// </summary>
    /// <param name="source">The model.</param>
    /// <param name="tensors">The tensors that a loss is computed from.</param>
    /// <param name="probe">Runs a graph on a sample.</param>
    /// <exception cref="InvalidDataException">The graph cannot be differentiated. The message is a clause about the model.</exception>
    public static OnnxModel Derive(
        TrainableGraph source,
        IReadOnlyList<string> tensors,
        GraphProbe probe
    )
    {
        var model = source.Model.Clone();
        OpsetUpgrade.Apply(model, GraphGradients.MinOpset);
        model.Graph.PinResizeLayouts();
        string[] seeds = [.. tensors.Select((_, i) => $"seed/{i}")];
        var loss = AddLoss(model.Graph, tensors, seeds);

        var parameters = source.ParametersOf(tensors);
        HashSet<string> unfrozen =
        [
            .. parameters
                .Where(parameter => parameter is { StatisticOf: null, IsFrozen: false })
                .Select(parameter => parameter.Name),
        ];
        GraphGradients.Add(
            model,
            loss,
            [.. unfrozen.Except(source.FindDetached(tensors))],
            [
                .. parameters
                    .Where(parameter => parameter.IsUpdatedWith(unfrozen))
                    .Select(parameter => parameter.Name),
            ],
            probed => ProbeWithoutValues(probed, probe),
            dropout: false
        );

        ToInputs(model.Graph, [.. seeds, .. parameters.Select(parameter => parameter.Name)]);
        return model;
    }

    private static string AddLoss(GraphProto graph, IReadOnlyList<string> tensors, string[] seeds)
    {
        var writer = new GraphWriter(graph);
        var terms = tensors.Zip(seeds, (tensor, seed) =>
            (
                new Symbol(writer, tensor, DataType.Undefined).Cast(DataType.Float)
                * new Symbol(writer, writer.Weights(seed, [], [1]), DataType.Float)
            ).Apply("ReduceSum", GraphWriter.Integer("keepdims", 0))
        );
        var loss = terms.Aggregate((sum, term) => sum + term);

        graph.Output.Clear();
        graph.Output.Add(loss.Declare());
        graph.KeepOnly([loss.Name]);
        graph.ValueInfo.Clear();
        return loss.Name;
    }

    /// <summary>Probes an empty slice of each tensor, so that the runtime need not hold all activations at once.</summary>
    private static List<ProbedTensor> ProbeWithoutValues(OnnxModel model, GraphProbe probe)
    {
        var graph = model.Graph;
        var writer = new GraphWriter(model.Graph);
        var slices = graph
            .Output.Select(output => new Symbol(writer, output.Name, DataType.Undefined))
            .Select(tensor => tensor.Unsqueeze(0).Slice(0, 0).Name)
            .ToList();

        graph.Output.Clear();
        graph.Output.AddRange(slices.Select(name => new ValueInfoProto { Name = name }));
        return [.. probe(model).Select(slice => slice with { Shape = [.. slice.Shape.Skip(1)] })];
    }

    private static void ToInputs(GraphProto graph, HashSet<string> names)
    {
        graph.Input.AddRange(
            graph
                .Initializer.Where(tensor => names.Contains(tensor.Name))
                .Select(tensor => new ValueInfoProto
                {
                    Name = tensor.Name,
                    Type = new() { TensorType = new() { ElemType = tensor.DataType } },
                })
        );
        graph.Initializer.RemoveWhere(tensor => names.Contains(tensor.Name));
    }
}
