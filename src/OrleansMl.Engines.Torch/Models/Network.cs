using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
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
    private readonly bool _looksUpWeights;

    /// <summary>Binds a plan to its parameters.</summary>
    public Network(
        ModelPlan plan,
        NetworkParameters parameters,
        ActivationObserver? activations = null,
        LayerWrapper? wrap = null
    )
        : base(plan, parameters)
    {
        _looksUpWeights = plan.LooksUpWeights() && activations is null && wrap is null;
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

    /// <inheritdoc/>
    public override IReadOnlyList<torch.Tensor> Forward(Batch batch, bool training) =>
        _looksUpWeights ? LookUp(batch, training) : base.Forward(batch, training);

    /// <summary>Returns the outputs as the exported model has them: a representation is its head's input.</summary>
    public override IReadOnlyList<torch.Tensor> Predict(Batch batch)
    {
        if (_looksUpWeights)
            return LookUp(batch, training: false);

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
            encoded[i] = Encode(i, batch, training);
        return _combiner(encoded.Length == 1 ? encoded[0] : torch.cat(encoded, 1), training);
    }

    private torch.Tensor Encode(int group, Batch batch, bool training)
    {
        var (encoder, image) = _groups[group];
        // A view: the memory stays channels-last, and convolutions preserve that layout.
        var x = image ? batch.Features[group].permute(0, 3, 1, 2) : batch.Features[group];
        return encoder(x, training);
    }

    /// <summary>Computes a linear model's scores without writing out its one-hot features.</summary>
    private torch.Tensor[] LookUp(Batch batch, bool training)
    {
        var weights = OfHeads(ParameterNames.Weight);
        var scores = OfHeads(ParameterNames.Bias);
        var offset = 0;
        foreach (var (i, group) in InputGroup.Of(Plan).Index())
        {
            var width = group.Inputs.Sum(input => input.Width);
            var features = group.Inputs[0].Encoder is [OneHotLayer]
                ? null
                : Encode(i, batch, training);
            for (var head = 0; head < scores.Length; head++)
            {
                var own = weights[head].narrow(1, offset, width);
                var part = features is null
                    ? own.index_select(1, batch.Features[i]).t()
                    : features.matmul(own.t());
                scores[head] = scores[head].add(part).contiguous();
            }
            offset += width;
        }
        return scores;

        torch.Tensor[] OfHeads(string name) =>
            [
                .. Plan.Heads.Select(head =>
                    Parameters[
                        ParameterNames.Parameter(
                            ParameterNames.Layer(ParameterNames.Head(head.Name), 0),
                            name
                        )
                    ]
                ),
            ];
    }
}
