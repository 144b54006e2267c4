using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Federated.Core.Packaging;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Worker.Packaging;

/// <summary>The graph from a device's examples and weights to predictions and the loss, from which the device's graphs are derived.</summary>
internal sealed class LossGraph
{
    private const long MinOpset = 18;
    private const long MinIrVersion = 8;

    private readonly PackagePlan _plan;
    private readonly string? _accuracy;
    private readonly ExampleWeights? _exampleWeights;

    /// <summary>Edits a served model whose adapters are not merged.</summary>
    /// <param name="plan">The job's model.</param>
    /// <param name="served">The served model, with its dropout.</param>
    /// <param name="values">All tensors of the plan.</param>
    public LossGraph(PackagePlan plan, ExportedModel served, IReadOnlyList<NamedParameter> values)
    {
        _plan = plan;
        Model = served.Model;
        Scores = [.. served.Scores.Values];
        GraphAssembly.AddAdapters(Model.Graph, ServedTensors.Adapters(plan.Model));
        OpsetUpgrade.Apply(Model, MinOpset);
        Model.Proto.IrVersion = Math.Max(Model.Proto.IrVersion, MinIrVersion);
        Model.Graph.PinResizeLayouts();

        Columns = ExampleInputs.Bind(Model, plan.Model);
        _exampleWeights = ExampleWeights.Write(
            Model.Graph,
            Columns.Select(column => column.Input),
            LossExporter.TargetsOf(plan.Model)
        );
        (Loss, _accuracy) = new LossExporter(Model, _exampleWeights?.Tensor).Write(
            plan.Model.Heads,
            served.Scores
        );
        BindWeights(values);
        Model.Graph.KeepOnly([
            .. Predictions.Select(output => output.Name),
            Loss,
            _accuracy ?? Loss,
        ]);
        Variances = [.. plan.Statistics.Intersect(ServedTensors.Variances(Model.Graph))];

        // Devices need neither the plan nor the exporter's stack traces.
        Model.Proto.MetadataProps.Clear();
        Model.Graph.ValueInfo.Clear();
        foreach (var node in Model.Graph.Node.SelectMany(OnnxNodes.WithNested))
            node.KeepOnlyMarks();
    }

    /// <summary>The graph.</summary>
    public OnnxModel Model { get; }

    /// <summary>The columns of an example, in the order of the plan's inputs.</summary>
    public IReadOnlyList<ExampleColumn> Columns { get; }

    /// <summary>The tensors with the heads' logits or scaled values.</summary>
    public IReadOnlyList<string> Scores { get; }

    /// <summary>The tensor with the loss.</summary>
    public string Loss { get; }

    /// <summary>The tensor [N, 1] that bounds the influence of implausible examples, or null.</summary>
    public string? Weights => _exampleWeights?.Tensor;

    /// <summary>The plan's statistics that are variances.</summary>
    public IReadOnlyList<string> Variances { get; }

    /// <summary>Whether a training step draws random numbers.</summary>
    public bool HasDropout =>
        Select([Loss])
            .Graph.Node.SelectMany(OnnxNodes.WithNested)
            .Any(node => node.OpType == "Dropout");

    // An imported graph's auxiliary outputs need not have one row per example.
    private IEnumerable<TensorSignature> Predictions =>
        PlanSignature.GraphOutputsOf(_plan.Model).Where(output => !output.Auxiliary);

    /// <summary>Returns a copy that computes some tensors as untyped outputs.</summary>
    public OnnxModel Select(IEnumerable<string> tensors) =>
        Select([.. tensors.Distinct().Select(name => new ValueInfoProto { Name = name })]);

    /// <summary>Returns the tensors whose values depend on some of the graph's inputs.</summary>
    public HashSet<string> Downstream(IEnumerable<string> inputs)
    {
        HashSet<string> reached = [.. inputs];
        foreach (var node in Model.Graph.Node.Where(node => node.AllInputs().Any(reached.Contains)))
            reached.UnionWith(node.Output);
        return reached;
    }

    /// <summary>Makes inputs of some tensors of shape [N, width], and returns the graph that computes them.</summary>
    public OnnxModel Detach(IReadOnlyList<(string Tensor, long Width)> tensors)
    {
        var values = tensors
            .Select(
                (each, i) =>
                    (
                        each.Tensor,
                        Value: GraphValues.Batched(
                            $"frozen-features/{i}",
                            DataType.Float,
                            [each.Width]
                        )
                    )
            )
            .ToList();
        var detached = WithOutputs(values);

        var index = new GraphIndex(Model.Graph);
        var writer = new GraphWriter(Model.Graph);
        foreach (var (tensor, value) in values)
        {
            var outputs = index.ProducerOf(tensor)!.Output;
            outputs[outputs.IndexOf(tensor)] = $"{tensor}/detached";
            writer.Node("Identity", [value.Name], output: tensor);
            Model.Graph.Input.Add(value.Clone());
        }

        return detached;
    }

    /// <summary>Returns the graph of the predictions.</summary>
    public OnnxModel Inference() =>
        WithValidVariances(
            Select([
                .. Predictions.Select(output =>
                    GraphValues.Batched(
                        output.Name,
                        GraphValues.TypeOf(output.Datatype),
                        output.Shape.Skip(1)
                    )
                ),
            ])
        );

    /// <summary>Returns the graph of the loss and the accuracy.</summary>
    public OnnxModel Evaluation()
    {
        List<(string, ValueInfoProto)> outputs =
        [
            (Loss, GraphValues.Fixed(DeviceManifest.Loss, [])),
        ];
        if (_accuracy is not null)
            outputs.Add((_accuracy, GraphValues.Fixed(DeviceManifest.Accuracy, [])));

        var model = WithOutputs(outputs);
        _exampleWeights?.ReplaceIgnored(model.Graph);
        return WithValidVariances(model);
    }

    /// <summary>Returns the graph of the loss alone.</summary>
    public OnnxModel LossOnly()
    {
        var model = WithOutputs([(Loss, GraphValues.Fixed(DeviceManifest.Loss, []))]);
        _exampleWeights?.ReplaceIgnored(model.Graph);
        return model;
    }

    /// <summary>Returns the graph of the loss, the gradients and the new statistics.</summary>
    public OnnxModel Training(GraphProbe probe, bool dropout)
    {
        var model = LossOnly();
        GraphGradients.Add(
            model,
            DeviceManifest.Loss,
            _plan.Parameters,
            _plan.UpdatesStatistics ? _plan.Statistics : [],
            probe,
            dropout
        );

        var graph = model.Graph;
        var writer = new GraphWriter(model.Graph);
        foreach (
            var input in graph.Input.Where(input =>
                !_plan.UpdatesStatistics && _plan.Statistics.Contains(input.Name)
            )
        )
            graph.Output.Add(
                GraphValues.Fixed(
                    writer.Node(
                        "Identity",
                        [input.Name],
                        output: GraphGradients.StatisticOf(input.Name)
                    ),
                    input.Shape()!
                )
            );

        // Under SGD, scaling a gradient is the same as scaling the learning rate, so the SDKs need not know the multipliers.
        foreach (var parameter in _plan.Parameters.Where(name => _plan.RateOf(name) != 1))
        {
            var gradient = GraphGradients.GradientOf(parameter);
            var output = graph.Output.First(output => output.Name == gradient);
            graph.Rename(gradient, $"{gradient}/unscaled");
            output.Name = writer.Node(
                "Mul",
                [output.Name, writer.Floats([], _plan.RateOf(parameter))],
                output: gradient
            );
        }

        return WithValidVariances(model);
    }

    /// <summary>Gives the plan's tensors the names of the weights file. Those that rounds exchange become inputs, and the others constants.</summary>
    private void BindWeights(IReadOnlyList<NamedParameter> values)
    {
        var graph = Model.Graph;
        var names = ServedTensors.Names(_plan.Model);
        HashSet<string> replaced = [.. names.Values];
        HashSet<string> exchanged = [.. _plan.Parameters, .. _plan.Statistics];
        graph.Initializer.RemoveWhere(tensor => replaced.Contains(tensor.Name));

        foreach (var (name, shape, elements) in values)
        {
            if (names[name] != name)
            {
                FreeTensorName(graph, name);
                graph.Rename(names[name], name);
            }

            if (exchanged.Contains(name))
                graph.Input.Add(GraphValues.Fixed(name, shape));
            else
                graph.Initializer.Add(TensorProtos.Floats(name, shape, elements.Span));
        }
    }

    private OnnxModel Select(List<ValueInfoProto> outputs)
    {
        var model = Model.Clone();
        var graph = model.Graph;
        graph.Output.Clear();
        graph.Output.AddRange(outputs);
        graph.KeepOnly(outputs.ConvertAll(output => output.Name));

        HashSet<string> read = [.. graph.Node.SelectMany(OnnxNodes.AllInputs)];
        graph.Input.RemoveWhere(input => !read.Contains(input.Name));
        return model;
    }

    private OnnxModel WithOutputs(List<(string Tensor, ValueInfoProto Value)> outputs)
    {
        var model = Select(outputs.Select(output => output.Tensor));
        var writer = new GraphWriter(model.Graph);
        model.Graph.Output.Clear();
        foreach (var (tensor, value) in outputs)
        {
            FreeTensorName(model.Graph, value.Name);
            writer.Node("Identity", [tensor], output: value.Name);
            model.Graph.Output.Add(value);
        }

        return model;
    }

    private OnnxModel WithValidVariances(OnnxModel model)
    {
        foreach (var name in Variances)
        {
            model.Graph.Rename(name, $"{name}/absolute");
            model.Graph.Node.Insert(
                0,
                new NodeProto
                {
                    OpType = "Abs",
                    Input = { name },
                    Output = { $"{name}/absolute" },
                }
            );
        }

        return model;
    }

    /// <summary>Frees a name that the model may use itself, as it does for a column named <c>loss</c>.</summary>
    private static void FreeTensorName(GraphProto graph, string name)
    {
        graph.Rename(name, $"{name}/original");
        foreach (var constant in graph.Initializer.Where(constant => constant.Name == name))
            constant.Name = $"{name}/original";
    }
}
