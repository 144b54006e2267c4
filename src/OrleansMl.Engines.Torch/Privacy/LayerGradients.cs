using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using TorchSharp;
using static TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>
/// The per-example gradients of one parameter, derived from its layer's input and output gradient. Those of linear layers and
/// embeddings are never materialized: an outer product's norm is the product of its factors' norms (Goodfellow 2015, arXiv 1510.01799).
/// </summary>
/// <param name="Parameter">The parameter's name.</param>
/// <param name="SquaredNorms">Each example's squared L2 norm.</param>
/// <param name="Sum">Sums the gradients with a weight for each example.</param>
internal sealed record LayerGradients(
    string Parameter,
    torch.Tensor SquaredNorms,
    Func<torch.Tensor, torch.Tensor> Sum
)
{
    private const double LayerNormEpsilon = 1e-5;

    /// <summary>Returns the gradients of a layer's weight, and of the bias that it may have.</summary>
    public static LayerGradients[] Of(
        string name,
        Layer layer,
        torch.Tensor input,
        torch.Tensor outputGradient
    )
    {
        var weight = ParameterNames.Parameter(name, ParameterNames.Weight);
        var bias = ParameterNames.Parameter(name, ParameterNames.Bias);
        var g = Finite(outputGradient);
        switch (layer)
        {
            case LinearLayer:
                var x = Finite(input);
                return
                [
                    new(weight, Squares(g) * Squares(x), w => (g * w.unsqueeze(1)).t().mm(x)),
                    Materialized(bias, g),
                ];
            case EmbeddingLayer table:
                return
                [
                    new(weight, Squares(g), w =>
                        g.new_zeros(table.Count, table.Dimension)
                            .index_add_(0, input, g * w.unsqueeze(1), 1)
                    ),
                ];
            case Conv2dLayer conv:
                var patches = unfold(input, conv.KernelSize, 1, conv.Padding, conv.Stride);
                var pixels = g.flatten(2);
                return
                [
                    Materialized(weight, pixels.bmm(patches.transpose(1, 2)).flatten(1)),
                    Materialized(bias, pixels.sum(2)),
                ];
            case LayerNormLayer norm:
                var normalized = layer_norm(input, [norm.Features], null, null, LayerNormEpsilon);
                return [Materialized(weight, g * normalized), Materialized(bias, g)];
            default:
                throw new NotSupportedException(
                    $"Private training does not support the layer type {layer.GetType().Name}."
                );
        }
    }

    /// <summary>Replaces NaN and infinity with 0. Otherwise one extreme row would spoil the whole model, and so reveal itself.</summary>
    public static torch.Tensor Finite(torch.Tensor values) => values.nan_to_num(0, 0, 0);

    private static LayerGradients Materialized(string parameter, torch.Tensor gradients)
    {
        var finite = Finite(gradients);
        return new(parameter, Squares(finite), w => w.unsqueeze(0).mm(finite));
    }

    private static torch.Tensor Squares(torch.Tensor rows) => rows.square().sum(1);
}
