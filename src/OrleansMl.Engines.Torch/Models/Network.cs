using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>A configured network: encoders side by side, the combiner, and the heads.</summary>
internal sealed class Network : TrainableModel
{
    private readonly IReadOnlyList<(LayerStep Encoder, bool Image)> _groups;
    private readonly LayerStep _combiner;
    private readonly IReadOnlyList<LayerStep> _heads;

    /// <summary>Binds a plan to its parameters.</summary>
    public Network(
        ModelPlan plan,
        NetworkParameters parameters,
        ActivationObserver? activations = null,
        LayerWrapper? wrap = null
    )
        : base(plan, parameters)
    {
        var compiler = new LayerCompiler(parameters, activations, wrap);
        _groups =
        [
            .. InputGroup
                .Of(plan)
                .Select(group =>
                    (
                        compiler.Compile(
                            ParameterNames.Encoder(group.Inputs[0].Name),
                            group.Inputs[0].Encoder
                        ),
                        group.Inputs[0] is { Transform: ImageTransform, Tuning: null }
                    )
                ),
        ];
        _combiner = compiler.Compile(ParameterNames.Combiner, plan.Combiner);
        _heads =
        [
            .. plan.Heads.Select(head =>
                compiler.Compile(ParameterNames.Head(head.Name), head.Layers)
            ),
        ];
    }

    /// <inheritdoc/>
    public override bool HasDropout => Plan.HasDropout();

    /// <inheritdoc/>
    public override IReadOnlyList<torch.Tensor> Heads(torch.Tensor combined, bool training) =>
        [.. _heads.Select(head => head(combined, training))];

    /// <summary>Returns the outputs as the exported model has them: a representation is its head's input.</summary>
    public override IReadOnlyList<torch.Tensor> Predict(Batch batch)
    {
        var combined = Combine(batch, training: false);
        return
        [
            .. _heads.Select(
                (head, i) =>
                    Plan.Heads[i].Type is FeatureType.Representation
                        ? combined
                        : head(combined, training: false)
            ),
        ];
    }

    /// <inheritdoc/>
    public override IInspectedModel Inspect() => new InspectedNetwork(this);

    /// <summary>Runs the trunk: the encoders and the combiner.</summary>
    public override torch.Tensor Combine(Batch batch, bool training)
    {
        var encoded = new torch.Tensor[_groups.Count];
        for (var i = 0; i < encoded.Length; i++)
        {
            var (encoder, image) = _groups[i];
            // A view: the memory stays channels-last, and convolutions preserve that layout.
            var x = image ? batch.Features[i].permute(0, 3, 1, 2) : batch.Features[i];
            encoded[i] = encoder(x, training);
        }
        return _combiner(encoded.Length == 1 ? encoded[0] : torch.cat(encoded, 1), training);
    }
}
