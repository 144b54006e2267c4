using Google.Protobuf;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Engines.Torch.Export.Trees;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Engines.Torch.Export;

/// <summary>
/// Writes a trained plan as an ONNX model (IR 8, opset 17) that takes raw features and gives labels and probabilities.
/// The same plan builds the module that was trained.
/// </summary>
internal static class OnnxExporter
{
    /// <summary>The maximum parameter bytes per file: protobuf's 2 GiB limit, less space for the graph.</summary>
    public const long MaxParameterBytes = 1_900_000_000;

    /// <summary>The version of the classical-ML operators in a model without trees.</summary>
    public const long MlOpset = 2;

    private const long IrVersion = 8;
    private const long Opset = EncoderGraphs.ExportOpset;

    /// <summary>The first opset whose trees support double precision and categorical set splits.</summary>
    private const long TreesOpset = 5;

    /// <summary>Writes a network.</summary>
    /// <param name="parameters">All parameters and buffers, by name.</param>
    /// <param name="destination">Written sequentially, without seeking.</param>
    /// <exception cref="InvalidInputException">The parameters take more than <see cref="MaxParameterBytes"/>.</exception>
    /// <exception cref="ArgumentException">A parameter is missing.</exception>
    public static void Write(
        ModelPlan plan,
        IEnumerable<NamedParameter> parameters,
        Stream destination
    ) => Write([new TrainedModelParameters(plan, [.. parameters])], destination);

    /// <summary>Writes a single model or an averaging ensemble.</summary>
    /// <param name="models">The trained models, which share inputs and outputs.</param>
    /// <param name="destination">Written sequentially, without seeking.</param>
    /// <param name="encoderOf">Returns the graph of an input's pretrained encoder, or null if it has none.</param>
    /// <exception cref="InvalidInputException">The parameters take more than <see cref="MaxParameterBytes"/>.</exception>
    /// <exception cref="ArgumentException">A parameter is missing.</exception>
    public static void Write(
        IReadOnlyList<TrainedModelParameters> models,
        Stream destination,
        Func<InputPlan, OnnxModel?>? encoderOf = null
    )
    {
        if (models is [{ Graph: not null } imported])
        {
            GraphExporter.Write(imported, destination);
            return;
        }

        var model = Build(models, encoderOf).Model;
        if (!models[0].Plan.Inputs.Any(input => PlanSignature.Input(input).Preprocessed))
        {
            model.Proto.WriteTo(destination);
            return;
        }

        try
        {
            model.Write(destination);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"The model cannot be exported with its encoders: {error.Message}",
                error
            );
        }
    }

    /// <summary>Builds the graph of configured models. With <paramref name="withDropout"/>, it keeps their dropout as inactive nodes.</summary>
    public static ExportedModel Build(
        IReadOnlyList<TrainedModelParameters> models,
        Func<InputPlan, OnnxModel?>? encoderOf,
        bool withDropout = false
    )
    {
        var plan = models[0].Plan;
        var bytes = models
            .SelectMany(trained => trained.Parameters)
            .Sum(p => (long)p.Values.Length * sizeof(float));
        if (bytes > MaxParameterBytes)
            throw new InvalidInputException(
                $"The model has {bytes:N0} bytes of parameters; one ONNX file holds at most {MaxParameterBytes:N0}. Make its layers smaller."
            );

        var model = new ModelProto
        {
            IrVersion = IrVersion,
            ProducerName = "OrleansMl",
            ProducerVersion = typeof(OnnxExporter).Assembly.GetName().Version?.ToString(3) ?? "",
            Graph = new GraphProto { Name = "orleansml" },
        };
        model.OpsetImport.Add(new OperatorSetIdProto { Domain = "", Version = Opset });
        var hasTrees = models.Any(trained => trained.Trees.Count > 0);
        var codec = plan.Heads[0].Task?.CreateCodec(plan.Heads[0]);
        if (
            hasTrees
            || codec is not null
            || models
                .SelectMany(trained => trained.Plan.Inputs)
                .Any(i =>
                    i.Transform
                        is CategoryTransform
                            or TagsTransform
                            or TextTransform { HasCharacterNgrams: true }
                            or TextTransform { HasVocabulary: true }
                )
        )
            model.OpsetImport.Add(
                new OperatorSetIdProto
                {
                    Domain = TransformExporter.MlDomain,
                    Version = hasTrees ? TreesOpset : MlOpset,
                }
            );
        if (plan.Inputs.Any(i => i.Transform is TextTransform or TagsTransform))
            model.OpsetImport.Add(
                new OperatorSetIdProto { Domain = TextExporter.Domain, Version = 1 }
            );

        var signature = codec?.DescribeGraph() ?? PlanSignature.Of(plan);
        if (codec is not null)
            model.MetadataProps.Add(
                new StringStringEntryProto { Key = TaskCodec.MetadataKey, Value = codec.ToJson() }
            );
        WriteInputs(model, plan);
        // A task may take inputs that are not features.
        model.Graph.Input.AddRange(
            signature
                .Inputs.ExceptBy(plan.Inputs.Select(input => input.Name), input => input.Name)
                .Select(input => ValueInfo(input, nameBatch: codec is null))
        );
        model.Graph.Output.AddRange(
            signature.Outputs.Select(tensor => ValueInfo(tensor, nameBatch: codec is null))
        );
        var graph = new GraphWriter(model.Graph);
        var heads = new HeadExporter(graph, plan.Heads);
        if (models[0].WriteTask is { } writeTask)
            writeTask(graph);
        else if (models.Count == 1)
            WriteNodes(models[0], "", graph, heads.Write, withDropout);
        else
            WriteMean(models, graph, heads);
        var (key, plans) =
            models.Count == 1
                ? (PlanFile.Key, PlanFile.Write(plan))
                : (PlanFile.MembersKey, PlanFile.Write([.. models.Select(member => member.Plan)]));
        model.MetadataProps.Add(new StringStringEntryProto { Key = key, Value = plans });

        var merged = OnnxModel.Of(model);
        foreach (var input in plan.Inputs)
        {
            if (encoderOf?.Invoke(input) is { } encoder)
                EncoderGraphs.Merge(merged, encoder, input.Name);
        }

        return new ExportedModel(merged, heads.Scores);
    }

    /// <summary>Declares the graph's inputs. For an image file, the graph takes the pixels and the metadata says how to decode them.</summary>
    private static void WriteInputs(ModelProto model, ModelPlan plan)
    {
        List<InputPreprocessing> files = [];
        foreach (var input in plan.Inputs)
        {
            var transform = input.Transform;
            if (transform is ImageTransform { Resize: { } resize } image)
            {
                files.Add(new ImageInput(input.Name, input.Name, resize));
                transform = image with { Resize = null };
            }

            model.Graph.Input.Add(
                ValueInfo(PlanSignature.Input(input with { Transform = transform }))
            );
        }

        if (files.Count > 0)
            model.MetadataProps.Add(
                new StringStringEntryProto
                {
                    Key = ModelPreprocessing.MetadataKey,
                    Value = new ModelPreprocessing(files).ToJson(),
                }
            );
    }

    private static void WriteMean(
        IReadOnlyList<TrainedModelParameters> models,
        GraphWriter graph,
        HeadExporter heads
    )
    {
        var predictions = models[0]
            .Plan.Heads.ToDictionary(head => head.Name, _ => new List<string>());
        var all = models.Sum(model => model.Weight);
        for (var i = 0; i < models.Count; i++)
        {
            var share = graph.Floats([], (float)(models[i].Weight / all));
            WriteNodes(models[i], TrainedModelParameters.PrefixOf(models, i), graph, (head, x) =>
                predictions[head.Name]
                    .Add(graph.Node("Mul", [heads.WriteEnsembleValue(head, x), share]))
            );
        }
        foreach (var head in models[0].Plan.Heads)
            heads.WritePrediction(head, graph.Node("Sum", predictions[head.Name]));
    }

    private static void WriteNodes(
        TrainedModelParameters trained,
        string prefix,
        GraphWriter graph,
        Action<HeadPlan, string> end,
        bool withDropout = false
    )
    {
        var plan = trained.Plan;
        var inputs = new InputExporter(graph);
        if (trained.Trees.Count > 0)
        {
            var trees = new TreesExporter(graph);
            var row = inputs.WriteForTrees(plan.Inputs);
            foreach (var head in plan.Heads)
                end(
                    head,
                    trees.Write(trained.Trees[head.Name], Math.Max(1, head.Classes.Count), row)
                );
            return;
        }
        var byName = trained.Parameters.ToDictionary(p => prefix + p.Name);
        var layers = new LayerExporter(
            graph,
            name =>
                byName.TryGetValue(name, out var p)
                    ? p with
                    {
                        Name = name,
                    }
                    : throw new KeyNotFoundException($"Parameter '{name}' was not found."),
            withDropout
        );

        // The graph with dropout is the one that devices differentiate.
        if (plan.LooksUpWeights() && !withDropout)
        {
            var lookup = new LookupExporter(graph, plan, Join);
            foreach (var head in plan.Heads)
            {
                var layer = ParameterNames.Layer(prefix + ParameterNames.Head(head.Name), 0);
                end(
                    head,
                    lookup.Write(
                        layers.Parameter(layer, ParameterNames.Weight),
                        layers.Parameter(layer, ParameterNames.Bias)
                    )
                );
            }
            return;
        }

        var combined = layers.Write(
            plan.Combiner,
            Join(plan.Inputs),
            prefix + ParameterNames.Combiner
        );
        foreach (var head in plan.Heads)
            end(
                head,
                head.Type is FeatureType.Representation
                    ? combined
                    : layers.Write(head.Layers, combined, prefix + ParameterNames.Head(head.Name))
            );

        string Join(IReadOnlyList<InputPlan> some) =>
            inputs.WriteForNetwork(some, (input, x) =>
                layers.Write(input.Encoder, x, prefix + ParameterNames.Encoder(input.Name))
            );
    }

    /// <summary>Declares a tensor.</summary>
    /// <param name="nameBatch">Whether the open dimension gets a name, which in an imported graph might already mean something else.</param>
    public static ValueInfoProto ValueInfo(TensorSignature tensor, bool nameBatch = true)
    {
        var shape = new TensorShapeProto();
        foreach (var dimension in tensor.Shape)
            shape.Dim.Add(
                dimension >= 0 ? new TensorShapeProto.Types.Dimension { DimValue = dimension }
                : nameBatch ? new TensorShapeProto.Types.Dimension { DimParam = "N" }
                : new TensorShapeProto.Types.Dimension()
            );
        return new ValueInfoProto
        {
            Name = tensor.Name,
            Type = new TypeProto
            {
                TensorType = new TypeProto.Types.Tensor
                {
                    ElemType = (int)ElementType(tensor.Datatype),
                    Shape = shape,
                },
            },
        };
    }

    private static DataType ElementType(string datatype) =>
        datatype switch
        {
            "FP32" => DataType.Float,
            "FP64" => DataType.Double,
            "UINT8" => DataType.Uint8,
            "INT64" => DataType.Int64,
            "BOOL" => DataType.Bool,
            "BYTES" => DataType.String,
            _ => throw new NotSupportedException(
                $"The exporter does not support tensors of type {datatype}."
            ),
        };
}
