using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.WarmStart;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Updates.Safetensors;
using TorchSharp;

namespace OrleansMl.Worker.Packaging;

/// <summary>A job's model as central training runs it in LibTorch, but without dropout.</summary>
internal sealed class ReferenceModel : IDisposable
{
    private readonly PackagePlan _plan;
    private readonly TrainableModel _model;

    /// <summary>Loads the start version. New heads and adapters are drawn from the job's seed.</summary>
    public ReferenceModel(PackagePlan plan, StartInput start)
    {
        _plan = plan;
        if (start is WarmStartInput configured)
        {
            var network = plan.Model with
            {
                Inputs =
                [
                    .. plan.Model.Inputs.Select(input =>
                        input with
                        {
                            Encoder = WithoutDropout(input.Encoder),
                        }
                    ),
                ],
                Combiner = WithoutDropout(plan.Model.Combiner),
                Heads =
                [
                    .. plan.Model.Heads.Select(head =>
                        head with
                        {
                            Layers = WithoutDropout(head.Layers),
                        }
                    ),
                ],
            };
            _model = TrainableModel.Create(plan.Training with { Model = network }, torch.CPU);
            LoadWeights(configured.WeightsPath);
        }
        else
        {
            _model = GraphModel.Create(
                plan.Model,
                ReadWithoutDropout(start.OnnxPath, plan.Model.Graph!.Objective is not null),
                plan.Training.Trainer.Seed,
                torch.CPU
            );
            StartWeights.Set(_model, plan.Training.Continuation!, start);
        }

        foreach (var parameter in _model.Parameters.Trained)
            parameter.Tensor.requires_grad = plan.Parameters.Contains(parameter.Spec.Name);

        var values = _model.Parameters.ToNamed().ToDictionary(tensor => tensor.Name);
        InitialValues = [.. ParameterNames.Of(plan.Model).Select(tensor => values[tensor.Name])];
    }

    /// <summary>All tensors of the plan before the first round.</summary>
    public IReadOnlyList<NamedParameter> InitialValues { get; }

    /// <summary>Returns what the training graph must return for some weights, by output name.</summary>
    public Dictionary<string, float[]> Step(
        SampleBatch examples,
        IReadOnlyList<NamedParameter> weights
    )
    {
        var parameters = _model.Parameters.All.ToDictionary(parameter => parameter.Spec.Name);
        foreach (var weight in weights)
            parameters[weight.Name].Set(weight.Values.Span);

        using var scope = torch.NewDisposeScope();
        using var criterion = new HeadLoss(_plan.Model.Heads, torch.CPU);
        var batch = examples.ToTorch(_plan.Model);
        var loss = criterion.Of(Forward(batch), batch);
        loss.backward();

        Dictionary<string, float[]> outputs = new()
        {
            [DeviceManifest.Loss] = [loss.item<float>()],
        };
        foreach (var name in _plan.Parameters)
        {
            var gradient = parameters[name].Tensor.grad ?? parameters[name].Tensor.zeros_like();
            outputs[GraphGradients.GradientOf(name)] = MemoryMarshal
                .Cast<byte, float>(gradient.mul(_plan.RateOf(name)).contiguous().bytes)
                .ToArray();
            gradient.zero_();
        }

        foreach (var name in _plan.Statistics)
            outputs[GraphGradients.StatisticOf(name)] = parameters[name].ToArray();
        return outputs;
    }

    /// <summary>Returns whether a short example has the same result alone and padded.</summary>
    public bool IgnoresPadding(SampleBatch examples)
    {
        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        var row = PaddedBatches.Halve(_plan.Model, examples.ToTorch(_plan.Model).Slice(0, 1));
        return _model
            .Combine(row, training: false)
            .allclose(
                _model.Combine(PaddedBatches.PadToLongest(_plan.Model, row), training: false),
                rtol: 1e-3,
                atol: 1e-5
            );
    }

    public void Dispose() => _model.Dispose();

    // Pretrained encoders keep their statistics, so their training mode would only add dropout.
    private IReadOnlyList<torch.Tensor> Forward(Batch batch) =>
        _model is EncoderNetwork encoders
            ? encoders.Network.Forward(
                encoders.Encode(batch, training: false),
                _plan.UpdatesStatistics
            )
            : _model.Forward(batch, _plan.UpdatesStatistics);

    private void LoadWeights(string path)
    {
        var file = SafetensorsFile.Read(path);
        var stored = ParameterNames.Of(_plan.Start.Plan).Select(tensor => tensor.Name).ToHashSet();
        foreach (
            var parameter in _model.Parameters.All.Where(parameter =>
                stored.Contains(parameter.Spec.Name)
            )
        )
            parameter.Set(file.Get(parameter.Spec.Name).AsSingles());
    }

    private static List<Layer> WithoutDropout(IReadOnlyList<Layer> layers) =>
        [
            .. layers.Select(layer =>
                layer switch
                {
                    DropoutLayer dropout => dropout with { Probability = 0 },
                    ResidualLayer residual => residual with
                    {
                        Body = WithoutDropout(residual.Body),
                        Shortcut = WithoutDropout(residual.Shortcut),
                    },
                    _ => layer,
                }
            ),
        ];

    private static TrainableGraph ReadWithoutDropout(string path, bool withLoss)
    {
        var model = OnnxModel.Read(() => File.OpenRead(path));
        var source = TrainableGraph.Of(withLoss ? StoredLoss.Restore(model) : model);
        foreach (
            var node in source
                .Model.Graph.Node.SelectMany(OnnxNodes.WithNested)
                .Where(node => node.OpType == "Dropout")
        )
        {
            var data = node.Input[0];
            node.Input.Clear();
            node.Input.Add(data);
            node.Attribute.Clear();
            node.Attribute.Add(GraphWriter.Real("ratio", 0));
        }

        return source;
    }
}
