using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>A plan that runs: encoders side by side, the combiner, the heads.</summary>
internal sealed class Network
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
    {
        Plan = plan;
        Parameters = parameters;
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
                        group.Inputs[0].Transform is ImageTransform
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

    /// <summary>What it was made from.</summary>
    public ModelPlan Plan { get; set; }

    /// <summary>Its state.</summary>
    public NetworkParameters Parameters { get; }

    /// <summary>A tensor a head: logits N×C for a category, N×W for what pictures are compared by, N×1 for the others.</summary>
    public IReadOnlyList<torch.Tensor> Forward(Batch batch, bool training) =>
        Heads(Combine(batch, training), training);

    /// <summary>Applies the heads to the trunk's output.</summary>
    public IReadOnlyList<torch.Tensor> Heads(torch.Tensor combined, bool training) =>
        [.. _heads.Select(head => head(combined, training))];

    /// <summary>The same as the exported graph has it: a representation is what its head gets.</summary>
    public IReadOnlyList<torch.Tensor> Answer(Batch batch)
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

    /// <summary>Runs the trunk: the encoders and the combiner.</summary>
    public torch.Tensor Combine(Batch batch, bool training)
    {
        var encoded = new torch.Tensor[_groups.Count];
        for (var i = 0; i < encoded.Length; i++)
        {
            var (encoder, image) = _groups[i];
            // A view: convolutions see the pixels' own order, channels last, and keep it in what they give.
            var x = image ? batch.Features[i].permute(0, 3, 1, 2) : batch.Features[i];
            encoded[i] = encoder(x, training);
        }
        return _combiner(encoded.Length == 1 ? encoded[0] : torch.cat(encoded, 1), training);
    }
}
