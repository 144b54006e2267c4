using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>Runs an ONNX graph from its floating-point inputs, followed by the embeddings that its plan names.</summary>
internal sealed class InspectedGraph : IInspectedModel
{
    private readonly GraphModel _model;

    /// <summary>The positions of the floating-point inputs among the graph's inputs.</summary>
    private readonly List<int> _continuous = [];

    public InspectedGraph(GraphModel model)
    {
        _model = model;
        List<InspectedInput> continuous = [];
        List<InspectedInput> embedded = [];
        var first = 0;
        foreach (var (i, input) in model.Plan.Graph!.Inputs.Index())
        {
            var inspected = new InspectedInput(
                first,
                [.. model.Plan.Inputs.Skip(first).Take(input.Features)]
            );
            first += input.Features;
            if (input.HasGradients())
            {
                _continuous.Add(i);
                continuous.Add(inspected);
            }

            var hasTokens = inspected.Features is [{ Transform: VectorTransform }];
            embedded.AddRange(
                input.Embeddings.Select(_ => inspected with { HasTokens = hasTokens })
            );
        }
        Inputs = [.. continuous, .. embedded];
    }

    /// <inheritdoc/>
    public IReadOnlyList<InspectedInput> Inputs { get; }

    /// <inheritdoc/>
    public IReadOnlyList<torch.Tensor> Embed(Batch batch)
    {
        var features = GraphFeed.Split(_model.Plan, batch);
        return
        [
            .. _continuous.Select(i => features[i]),
            .. _model.LookUp(GraphFeed.Of(_model.Plan, features)),
        ];
    }

    /// <inheritdoc/>
    public torch.Tensor Forward(Batch batch, IReadOnlyList<torch.Tensor> embedded, HeadPlan head)
    {
        var features = GraphFeed.Split(_model.Plan, batch);
        foreach (var (i, values) in _continuous.Zip(embedded))
            features[i] = values;

        var combined = _model.Combine(
            [.. GraphFeed.Of(_model.Plan, features), .. embedded.Skip(_continuous.Count)],
            training: false
        );
        return _model
            .Plan.Heads.Zip(_model.Heads(combined, training: false))
            .First(each => each.First.Name == head.Name)
            .Second;
    }

    /// <inheritdoc/>
    public torch.Tensor Activations(Batch batch, NetworkLayer layer) =>
        throw new ArgumentException($"An ONNX graph has no layer '{layer.Name}'.", nameof(layer));
}
