using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Graphs.Memory;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>An imported ONNX graph as the trunk, with the heads that its plan adds. Its frozen weights are constants of the interpreter.</summary>
internal sealed class GraphModel : TrainableModel
{
    private readonly TrainableGraph _source;
    private readonly GraphPlan _graph;
    private readonly IReadOnlyList<GraphReadout> _readouts;
    private readonly CompiledGraph _compiled;

    /// <summary>Computes the embeddings that the plan names, which the rest of the graph then takes as inputs; null if it names none.</summary>
    private readonly CompiledGraph? _lookups;
    private readonly IReadOnlyList<(long Start, long Width, LayerStep Layers)> _heads;

    private GraphModel(
        ModelPlan plan,
        NetworkParameters parameters,
        TrainableGraph source,
        torch.Device device,
        TrainerConfig trainer,
        Recomputation? recomputation
    )
        : base(plan, parameters, recomputation)
    {
        _source = source;
        _graph = plan.Graph!;
        _readouts = plan.Graph!.Readouts();
        var assembly = GraphAssembly.ForTraining(source, _graph);
        List<string> inputs = [.. _graph.Inputs.SelectMany(input => input.TensorNames())];
        List<string> embeddings = [.. _graph.Inputs.SelectMany(input => input.Embeddings)];
        // An objective applies its new head inside the graph.
        var weights = (
            _graph.Objective is null ? _graph.Parameters() : ParameterNames.Of(plan)
        ).ToDictionary(weight => weight.Name, weight => parameters[weight.Name]);
        _lookups =
            embeddings.Count == 0
                ? null
                : CompiledGraph.Compile(assembly.Model, inputs, embeddings, weights, device);
        var isRounded = trainer.FrozenWeights is TrainingPrecision.Bf16;
        _compiled = CompiledGraph.Compile(
            assembly.Model,
            [.. inputs, .. embeddings],
            assembly.Readouts,
            weights,
            device,
            MixedPrecision.IsUsed(trainer, device),
            new GraphMemory
            {
                Streamed = isRounded ? FrozenMatrices.Of(source, weights.Keys) : [],
                HoldsBf16 = isRounded,
                Recomputation = Recomputes(trainer, device) ? Recomputation : null,
            }
        );

        var compiler = new LayerCompiler(parameters);
        _heads =
        [
            .. plan.Heads.Zip(_graph.Heads, (head, read) =>
                (
                    (long)_graph.StartOf(read),
                    (long)read.Width,
                    compiler.Compile(
                        ParameterNames.Head(head.Name),
                        head.Objective is null ? head.Layers : []
                    )
                )
            ),
        ];
    }

    /// <inheritdoc/>
    public override bool HasDropout => _compiled.HasDropout;

    /// <summary>Returns whether a run uses gradient checkpointing. FP32 products with BF16 weights need it, or autograd would keep an FP32 copy of each.</summary>
    public static bool Recomputes(TrainerConfig trainer, torch.Device device) =>
        trainer.GradientCheckpointing
        || (
            trainer.FrozenWeights is TrainingPrecision.Bf16
            && !MixedPrecision.IsUsed(trainer, device)
        );

    /// <summary>Loads a graph. Adapters and new heads are drawn from the seed. An encoder shares its network's <paramref name="recomputation"/>.</summary>
    /// <exception cref="InvalidInputException">The graph is malformed.</exception>
    public static GraphModel Create(
        ModelPlan plan,
        TrainableGraph source,
        long seed,
        torch.Device device,
        TrainerConfig? trainer = null,
        Recomputation? recomputation = null
    )
    {
        var graph = plan.Graph!;
        Dictionary<string, Func<torch.Tensor>> initial = [];
        foreach (var weight in graph.Weights)
            initial[weight.Name] = () => Load(source, weight);
        foreach (var adapter in graph.Adapters)
        {
            var bound = 1 / Math.Sqrt(adapter.Down().Shape[0]);
            initial[adapter.Down().Name] = () =>
                torch.empty([.. adapter.Down().Shape]).uniform_(-bound, bound);
            initial[adapter.Up().Name] = () => torch.zeros([.. adapter.Up().Shape]);
        }

        try
        {
            return new GraphModel(
                plan,
                NetworkParameters.Initialize(plan, seed, device, initial),
                source,
                device,
                trainer ?? new(),
                recomputation
            );
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"The model cannot be trained, because {error.Message}",
                error
            );
        }
    }

    /// <inheritdoc/>
    public override torch.Tensor Combine(Batch batch, bool training)
    {
        var features = GraphFeed.Split(Plan, batch);
        var texts = _graph
            .Inputs.Zip(features)
            .Where(pair => pair.First.Preprocessing?.HasVariableLength() == true)
            .Select(pair => (pair.First.Preprocessing!, pair.Second))
            .ToList();
        if (
            texts.Count == 0
            || _graph.Objective?.IsBatchLevel == true
            || TokenBatches.Group(texts) is not [_, _, ..] groups
        )
            return RunTogether(features);

        var indices = groups.Select(rows => torch.tensor(rows).to(features[0].device)).ToList();
        var parts = indices.ConvertAll(rows =>
            features.ConvertAll(feature => feature.index_select(0, rows))
        );
        var outputs =
            _graph.IsRowByRow || _lookups is not null
                ? parts.ConvertAll(RunTogether)
                : Run(parts.ConvertAll(values => GraphFeed.Of(Plan, values)), training);
        return torch.cat(outputs, 0).index_select(0, torch.cat(indices, 0).argsort());

        torch.Tensor RunTogether(List<torch.Tensor> values)
        {
            var inputs = GraphFeed.Of(Plan, values);
            return Combine([.. inputs, .. LookUp(inputs)], training);
        }
    }

    /// <summary>Runs the trunk on the graph's inputs, followed by tensors like those of <see cref="LookUp"/>.</summary>
    public torch.Tensor Combine(IReadOnlyList<torch.Tensor> inputs, bool training) =>
        InParts(inputs, part => Run([Flatten(part)], training))[0];

    /// <summary>Returns the embeddings that the plan names. Each gains a first dimension for the rows, which a graph may have merged with the positions.</summary>
    public IReadOnlyList<torch.Tensor> LookUp(IReadOnlyList<torch.Tensor> inputs)
    {
        if (_lookups is not { } lookups)
            return [];

        return InParts(inputs, part =>
            [
                .. lookups
                    .Run(part, training: false)
                    .Select(x => x.reshape([part[0].shape[0], -1, .. x.shape[1..]])),
            ]
        );
    }

    /// <inheritdoc/>
    public override IInspectedModel Inspect() => new InspectedGraph(this);

    /// <inheritdoc/>
    public override IReadOnlyList<torch.Tensor> Heads(torch.Tensor combined, bool training) =>
        [
            .. _heads.Select(head =>
                head.Layers(combined.narrow(1, head.Start, head.Width).contiguous(), training)
            ),
        ];

    /// <summary>Estimates the memory that the activations of a training pass take per row.</summary>
    public long MeasureActivationBytes(Batch batch)
    {
        using var scope = torch.NewDisposeScope();
        var inputs = GraphFeed.Of(Plan, batch);
        var rows = Math.Min(inputs[0].shape[0], _graph.IsRowByRow ? 1 : 2);
        return _compiled.MeasureActivationBytes([
                .. inputs.Select(input => input.narrow(0, 0, rows)),
            ]) / rows;
    }

    /// <summary>Estimates the memory that autograd keeps for one row in order to differentiate the inputs.</summary>
    public long MeasureInputGradientBytes(Batch batch)
    {
        using var scope = torch.NewDisposeScope();
        var inputs = GraphFeed.Of(Plan, batch.Slice(0, 1));
        List<torch.Tensor> all =
        [
            .. Flatten([.. inputs, .. LookUp(inputs)])
                .Select(x => x.detach().requires_grad_(x.is_floating_point())),
        ];
        return _compiled.MeasureActivationBytes(all) + all.Sum(x => x.numel() * x.ElementSize);
    }

    /// <inheritdoc/>
    public override TrainedModelParameters Export() => base.Export() with { Graph = _source };

    public override void Dispose()
    {
        _lookups?.Dispose();
        _compiled.Dispose();
        base.Dispose();
    }

    private static torch.Tensor Load(TrainableGraph source, GraphWeight weight)
    {
        var initializer = source.Index.InitializerOf(weight.Name)!;

        // The shape is checked against the file before that much memory is allocated.
        _ = OnnxModel.LengthOf(initializer);
        var tensor = torch.empty([.. weight.Shape]);
        source.Model.ReadBytes(initializer, tensor.bytes);
        return tensor;
    }

    /// <summary>Runs all rows at once, or one at a time if the graph's batch size is fixed.</summary>
    private IReadOnlyList<torch.Tensor> InParts(
        IReadOnlyList<torch.Tensor> inputs,
        Func<IReadOnlyList<torch.Tensor>, IReadOnlyList<torch.Tensor>> run
    )
    {
        var rows = (int)inputs[0].shape[0];
        if (!_graph.IsRowByRow || rows == 1)
            return run(inputs);

        var parts = Enumerable
            .Range(0, rows)
            .Select(row => run([.. inputs.Select(input => input.narrow(0, row, 1))]))
            .ToList();
        return [.. parts[0].Select((_, i) => torch.cat([.. parts.Select(part => part[i])], 0))];
    }

    /// <summary>Removes the dimension that <see cref="LookUp"/> added to the embeddings.</summary>
    private List<torch.Tensor> Flatten(IReadOnlyList<torch.Tensor> inputs) =>
        [
            .. inputs.Select(
                (x, i) => _lookups is null || i < _graph.Inputs.Count ? x : x.flatten(0, 1)
            ),
        ];

    private List<torch.Tensor> Run(List<IReadOnlyList<torch.Tensor>> parts, bool training) =>
        [
            .. parts.Zip(_compiled.RunParts(parts, training), (inputs, outputs) =>
                JoinReadouts(outputs, inputs[0].shape[0])
            ),
        ];

    private torch.Tensor JoinReadouts(IReadOnlyList<torch.Tensor> outputs, long rows)
    {
        foreach (var (readout, output) in _readouts.Zip(outputs))
        {
            if (output.shape[0] != rows || output.shape[1] != readout.Width)
                throw new InvalidInputException(
                    $"Expected {readout.Width:N0} values for each of {rows:N0} rows from the graph's tensor '{readout.Tensor}', got [{string.Join(", ", output.shape)}]. The first dimension must be the batch; name such a tensor in start_from.cut."
                );
        }
        return outputs.Count == 1 ? outputs[0] : torch.cat([.. outputs], 1);
    }
}
