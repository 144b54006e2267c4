using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Decides what becomes of an imported graph's own outputs, which are served after the heads' outputs.</summary>
internal static class GraphOutputs
{
    /// <summary>Returns the graph's plan with the outputs that it keeps and the tensors that it renames.</summary>
    public static GraphPlan Plan(
        ModelPlan model,
        ModelStart start,
        PlanReading reading,
        List<string> notes
    )
    {
        var graph = model.Graph!;
        var source = start.Graph!.Source;
        if (graph.Served is { } served)
            return graph with { KeptOutputs = ObjectivePlanner.KeptOutputs(served, start.Graph) };

        var tensors = graph.Readouts().Select(readout => readout.Tensor).ToList();
        var kept = Candidates(start)
            .Where(output => IsKept(model, source, tensors, output.Name))
            .ToList();

        var nodes = source.Index.NodesFor([.. tensors, .. kept.Select(output => output.Name)]);
        HashSet<string> computed = [.. nodes.SelectMany(node => node.Output)];
        HashSet<string> stored = [.. nodes.SelectMany(node => node.Input).Except(computed)];
        Dictionary<string, string> renamed = [];
        foreach (
            var name in PlanSignature
                .Of(model)
                .Outputs.Select(output => output.Name)
                .Where(computed.Contains)
        )
            renamed[name] = FreeName($"{name}_scores", [.. source.Index.Names]);

        var added = model
            .Heads.Where(head => head.Layers.Count > 0)
            .Select(head =>
                ParameterNames.OfLayers(ParameterNames.Head(head.Name), head.Layers)[0].Name
            );
        foreach (
            var name in PlanSignature
                .Of(model)
                .Outputs.Select(output => output.Name)
                .Concat(added)
                .Where(stored.Contains)
        )
            reading.ReportKey(
                "output_features",
                $"the graph already has an input or a parameter named '{name}'; give the output feature another name."
            );

        var dropped = Candidates(start)
            .Except(kept)
            .Select(output => output.Name)
            .Except(model.Heads.Select(head => head.Name))
            .ToList();
        if (dropped.Count > 0)
            notes.Add(
                $"The fine-tuned version does not return {GraphText.Names(dropped)} of {start.Version}."
            );
        notes.AddRange(
            kept.Where(output => renamed.ContainsKey(output.Name))
                .Select(output =>
                    $"The output feature '{output.Name}' returns the predicted class, so the graph's output of that name is served as '{renamed[output.Name]}'."
                )
        );

        return graph with
        {
            Renamed = renamed,
            DoubleOutputs =
            [
                .. PlanSignature
                    .Of(model)
                    .Outputs.Where(output =>
                        output.Datatype == "FP32"
                        && start.Graph.Signature.Outputs.Any(before =>
                            before.Name == output.Name && before.Datatype == "FP64"
                        )
                    )
                    .Select(output => output.Name),
            ],
            KeptOutputs =
            [
                .. kept.Select(output =>
                    output with
                    {
                        Name = renamed.GetValueOrDefault(output.Name, output.Name),
                        Datatype = output.Datatype == "FP16" ? "FP32" : output.Datatype,
                        Shape = graph.IsRowByRow ? [-1, .. output.Shape.Skip(1)] : output.Shape,
                        Column = null,
                        Auxiliary = true,
                    }
                ),
            ],
        };
    }

    /// <summary>Returns the version's outputs, except the class labels and probabilities that the heads replace.</summary>
    private static IEnumerable<TensorSignature> Candidates(ModelStart start)
    {
        var signature = start.Graph!.Signature;
        var replaced = ModelOutputs
            .Describe(signature)
            .Where(output => output.IsLabeled || output.Name == signature.LabelOutput)
            .SelectMany(output => new[] { output.Value, output.Probabilities });
        return start.Plan.Graph?.KeptOutputs
            ?? signature.Outputs.Except(replaced.OfType<TensorSignature>());
    }

    // An output with parameters of its own would be stale after training. The features under a new head are too large to return with each prediction.
    private static bool IsKept(
        ModelPlan model,
        Graphs.TrainableGraph source,
        List<string> tensors,
        string output
    ) =>
        model.Heads.Any(head => head.Layers.Count == 0)
        && !model.Heads.Any(head => head.Name == output && head.Type is FeatureType.Number)
        && source.FloatOutputs.Contains(output)
        && !source.ParametersOf([output]).Except(source.ParametersOf(tensors)).Any()
        && source
            .InputsOf([output])
            .All(needed => model.Graph!.Inputs.Any(input => input.Fills(needed.Name)));

    private static string FreeName(string name, HashSet<string> taken)
    {
        while (taken.Contains(name))
            name += "_";
        return name;
    }
}
