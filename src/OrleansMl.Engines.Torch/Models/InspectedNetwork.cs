using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>Runs a configured network from continuous inputs up to any layer.</summary>
internal sealed class InspectedNetwork(Network network) : IInspectedModel
{
    private readonly LayerCompiler _compiler = new(network.Parameters);

    /// <summary>The inputs that share each tensor.</summary>
    private IReadOnlyList<InputGroup> Groups { get; } = InputGroup.Of(network.Plan);

    /// <inheritdoc/>
    public IReadOnlyList<InspectedInput> Inputs =>
        [
            .. Groups.Select(
                (group, i) =>
                    new InspectedInput(
                        Groups.Take(i).Sum(earlier => earlier.Inputs.Count),
                        group.Inputs
                    )
            ),
        ];

    /// <inheritdoc/>
    public IReadOnlyList<torch.Tensor> Embed(Batch batch) =>
        [
            .. batch.Features.Select(
                (x, group) =>
                    Groups[group].Inputs[0].Transform switch
                    {
                        CategoryTransform => Run(ListOf(group), EncoderOf(group), x),
                        ImageTransform image => Restandardize(x, image),
                        _ => x,
                    }
            ),
        ];

    /// <inheritdoc/>
    public torch.Tensor Forward(Batch batch, IReadOnlyList<torch.Tensor> embedded, HeadPlan head) =>
        Run(ParameterNames.Head(head.Name), head.Layers, Combine(embedded));

    /// <inheritdoc/>
    public torch.Tensor Activations(Batch batch, NetworkLayer layer)
    {
        var (layers, input) = InputOf(batch, layer.List);
        var output = Run(layer.List, [.. layers.Take(layer.Index + 1)], input);
        return output.Dimensions == 4 ? output.mean([2, 3]) : output;
    }

    private (IReadOnlyList<Layer> Layers, torch.Tensor Input) InputOf(Batch batch, string list)
    {
        for (var group = 0; group < Groups.Count; group++)
        {
            if (ListOf(group) == list)
                return (EncoderOf(group), ChannelsFirst(batch.Features[group]));
        }

        var head = network.Plan.Heads.FirstOrDefault(each =>
            ParameterNames.Head(each.Name) == list
        );
        return head is null
            ? (network.Plan.Combiner, Encode(Embed(batch)))
            : (head.Layers, Combine(Embed(batch)));
    }

    private torch.Tensor Combine(IReadOnlyList<torch.Tensor> embedded) =>
        Run(ParameterNames.Combiner, network.Plan.Combiner, Encode(embedded));

    private torch.Tensor Encode(IReadOnlyList<torch.Tensor> embedded) =>
        torch.cat(
            [
                .. embedded.Select(
                    (x, group) =>
                        IsCategory(group)
                            ? x
                            : Run(ListOf(group), EncoderOf(group), ChannelsFirst(x))
                ),
            ],
            1
        );

    private torch.Tensor Run(string list, IReadOnlyList<Layer> layers, torch.Tensor x) =>
        _compiler.Compile(list, layers)(x, training: false);

    /// <summary>
    /// Rounds as (pixel / 255 − mean) / deviation does, which training's faster formula does not. Gradients jump where a pooling window
    /// changes its maximum, so only equal rounding lets users reproduce attributions in PyTorch.
    /// </summary>
    private static torch.Tensor Restandardize(torch.Tensor x, ImageTransform image)
    {
        var mean = torch.tensor(image.Mean.ToArray(), device: x.device);
        var deviation = torch.tensor(image.Deviation.ToArray(), device: x.device);
        var pixels = (((x * deviation) + mean) * 255).round();
        return ((pixels / 255) - mean) / deviation;
    }

    /// <summary>Copies images into PyTorch's default layout, which also decides how convolutions round.</summary>
    private static torch.Tensor ChannelsFirst(torch.Tensor x) =>
        x.shape is [var rows, var height, var width, var channels]
            ? x.permute(0, 3, 1, 2).flatten().view(rows, channels, height, width)
            : x;

    private bool IsCategory(int group) => Groups[group].Inputs[0].Transform is CategoryTransform;

    private string ListOf(int group) => ParameterNames.Encoder(Groups[group].Inputs[0].Name);

    private IReadOnlyList<Layer> EncoderOf(int group) => Groups[group].Inputs[0].Encoder;
}
