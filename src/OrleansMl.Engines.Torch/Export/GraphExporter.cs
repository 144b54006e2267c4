using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>Writes a fine-tuned graph: the imported nodes with the trained values in their initializers, followed by the heads.</summary>
internal static class GraphExporter
{
    /// <exception cref="InvalidInputException">The model does not fit into one ONNX file.</exception>
    public static void Write(TrainedModelParameters trained, Stream destination)
    {
        var model = Build(trained).Model;
        GraphAssembly.DetachObjective(model, trained.Graph!, trained.Plan.Graph!);
        Write(model, destination);
    }

    /// <summary>Builds the model, which still has the nodes and the targets of an objective.</summary>
    public static ExportedModel Build(TrainedModelParameters trained)
    {
        var plan = trained.Plan;
        var source = trained.Graph!;
        var assembly = GraphAssembly.ForServing(source, plan.Graph!);
        var arrays = trained.Parameters.ToDictionary(array => array.Name);
        WriteWeights(assembly.Model, plan.Graph!, arrays);
        var scores = plan.Graph!.Objective is null
            ? WriteHeads(assembly, plan, arrays)
            : WriteObjective(assembly, plan.Heads[0], arrays);
        DeclareOutputs(assembly.Model.Graph, plan);

        // The list spares the next fine-tuning from guessing. It keeps the names of removed parameters, which a PyTorch module still has.
        var weights = source.ListWeights();
        foreach (
            var array in plan.Heads.SelectMany(head =>
                ParameterNames.OfLayers(ParameterNames.Head(head.Name), head.Layers)
            )
        )
            weights[array.Name] = true;
        assembly.Model.SetMetadata(TrainableGraph.ParametersKey, JsonSerializer.Serialize(weights));
        assembly.Model.SetMetadata(PlanFile.Key, PlanFile.Write(plan));

        return new ExportedModel(assembly.Model, scores);
    }

    /// <summary>Returns an input's pretrained encoder with the weights that training changed.</summary>
    public static OnnxModel WithTunedWeights(
        OnnxModel encoder,
        InputPlan input,
        TrainedModelParameters trained
    )
    {
        if (input.Tuning?.Graph is not { } graph)
            return encoder;

        var model = TrainableGraph.Of(encoder).Model;
        var arrays = trained.Parameters.ToDictionary(array => array.Name);
        WriteWeights(
            model,
            graph,
            graph
                .AllWeights()
                .Zip(ParameterNames.OfTuning(input))
                .ToDictionary(pair => pair.First.Name, pair => arrays[pair.Second.Name])
        );
        return model;
    }

    /// <summary>Writes the trunk alone, with its original weights and one output per readout.</summary>
    /// <returns>The names of the outputs.</returns>
    public static IReadOnlyList<string> WriteTrunk(
        TrainableGraph source,
        GraphPlan plan,
        Stream destination
    )
    {
        var assembly = GraphAssembly.ForServing(source, plan);
        var graph = assembly.Model.Graph;
        graph.Output.Clear();
        graph.Output.AddRange(
            assembly
                .Readouts.Distinct()
                .Select(name =>
                    OnnxExporter.ValueInfo(
                        new()
                        {
                            Name = name,
                            Datatype = "FP32",
                            Shape = [-1, -1],
                        },
                        nameBatch: false
                    )
                )
        );
        Write(assembly.Model, destination);
        return assembly.Readouts;
    }

    private static void Write(OnnxModel model, Stream destination)
    {
        try
        {
            model.Write(destination);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"The model cannot be exported, because {error.Message}",
                error
            );
        }
    }

    private static void WriteWeights(
        OnnxModel model,
        GraphPlan plan,
        Dictionary<string, NamedParameter> arrays
    )
    {
        var initializers = model.Graph.Initializer.ToDictionary(tensor => tensor.Name);
        foreach (var weight in plan.Weights)
            model.Replace(initializers[weight.Name], values =>
                arrays[weight.Name].Values.Span.CopyTo(values)
            );

        foreach (var adapter in plan.Adapters)
        {
            var original = initializers[adapter.Matrix.Name].Clone();
            model.Replace(initializers[adapter.Matrix.Name], matrix =>
            {
                model.ReadBytes(original, MemoryMarshal.AsBytes(matrix));
                adapter.MergeInto(
                    matrix,
                    arrays[adapter.Down().Name].Values.Span,
                    arrays[adapter.Up().Name].Values.Span
                );
            });
        }
    }

    private static Dictionary<string, string> WriteHeads(
        GraphAssembly assembly,
        ModelPlan plan,
        Dictionary<string, NamedParameter> arrays
    )
    {
        var graph = assembly.Model.Graph;
        var writer = new GraphWriter(graph);
        var layers = new LayerExporter(writer, name => arrays[name]);
        var decoder = new HeadExporter(writer, plan.Heads);
        var readouts = plan.Graph!.Readouts().Zip(assembly.Readouts).ToDictionary();
        foreach (var (head, read) in plan.Heads.Zip(plan.Graph.Heads))
        {
            var x = readouts[read.Readout];
            if (read.Width < read.Readout.Width)
                x = writer.Node(
                    "Gather",
                    [
                        x,
                        writer.Integers([
                            .. Enumerable.Range(read.Start, read.Width).Select(i => (long)i),
                        ]),
                    ],
                    [GraphWriter.Integer("axis", 1)]
                );
            if (head.Layers.Count > 0)
                x = writer.Node(
                    "Identity",
                    [layers.Write(head.Layers, x, ParameterNames.Head(head.Name))],
                    output: GraphHead.ScoresOf(head.Name)
                );
            decoder.Write(head, x);
        }

        foreach (var name in plan.Graph.DoubleOutputs)
        {
            graph.Rename(name, $"{name}/float");
            writer.Node(
                "Cast",
                [$"{name}/float"],
                [GraphWriter.Integer("to", (long)TensorProto.Types.DataType.Double)],
                name
            );
        }

        return decoder.Scores;
    }

    private static Dictionary<string, string> WriteObjective(
        GraphAssembly assembly,
        HeadPlan head,
        Dictionary<string, NamedParameter> arrays
    )
    {
        var initializers = assembly.Model.Graph.Initializer;
        foreach (var array in ParameterNames.OfLayers(ParameterNames.Head(head.Name), head.Layers))
        {
            initializers.RemoveWhere(tensor => tensor.Name == array.Name);
            initializers.Add(
                TensorProtos.Floats(array.Name, array.Shape, arrays[array.Name].Values.Span)
            );
        }

        return new() { [head.Name] = assembly.Readouts[0] };
    }

    private static void DeclareOutputs(GraphProto graph, ModelPlan plan)
    {
        var kept = graph.Output.ToDictionary(output => output.Name);
        var isKept = plan.Graph!.KeptOutputs.Select(output => output.Name).ToHashSet();
        graph.Output.Clear();
        graph.Output.AddRange(
            PlanSignature
                .GraphOutputsOf(plan)
                .Select(output =>
                    isKept.Contains(output.Name)
                        ? kept[output.Name]
                        : OnnxExporter.ValueInfo(output, nameBatch: false)
                )
        );
    }
}
