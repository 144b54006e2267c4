using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>A layer of a network whose activations can be inspected.</summary>
/// <param name="List">The prefix of its list of layers: an encoder, the combiner or a head.</param>
/// <param name="Index">Its position in that list.</param>
public sealed record NetworkLayer(string List, int Index, Layer Layer)
{
    /// <summary>The name, which also prefixes its parameters in the weights file.</summary>
    public string Name => ParameterNames.Layer(List, Index);

    /// <summary>The kind of layer, for people.</summary>
    public string Kind =>
        Layer is ActivationLayer activation
            ? activation.Kind.ToString()
            : Layer.GetType().Name[..^nameof(Layer).Length];

    /// <summary>Lists a network's layers, from the inputs to the outputs.</summary>
    public static IReadOnlyList<NetworkLayer> Of(ModelPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return
        [
            .. plan.Inputs.SelectMany(input =>
                Of(ParameterNames.Encoder(input.Name), input.Encoder)
            ),
            .. Of(ParameterNames.Combiner, plan.Combiner),
            .. plan.Heads.SelectMany(head => Of(ParameterNames.Head(head.Name), head.Layers)),
        ];
    }

    private static IEnumerable<NetworkLayer> Of(string list, IReadOnlyList<Layer> layers) =>
        layers
            .Select((layer, index) => new NetworkLayer(list, index, layer))
            .Where(each => each.Layer is not (DropoutLayer or FlattenLayer));
}
