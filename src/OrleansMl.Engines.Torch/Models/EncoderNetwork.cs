using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Graphs.Memory;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Models;

/// <summary>A configured network behind the pretrained encoders that every training step runs.</summary>
internal sealed class EncoderNetwork : TrainableModel
{
    private readonly IReadOnlyList<(InputPlan Input, int Feature, GraphModel Graph)> _encoders;

    private EncoderNetwork(
        Network network,
        IReadOnlyList<(InputPlan Input, int Feature, GraphModel Graph)> encoders,
        NetworkParameters parameters,
        Recomputation recomputation
    )
        : base(network.Plan, parameters, recomputation)
    {
        Network = network;
        _encoders = encoders;
    }

    /// <summary>The layers after the encoders.</summary>
    public Network Network { get; }

    /// <inheritdoc/>
    public override bool HasDropout =>
        Network.HasDropout || _encoders.Any(encoder => encoder.Graph.HasDropout);

    /// <summary>Loads the encoders. All other weights are drawn from the run's seed.</summary>
    public static EncoderNetwork Load(TrainingPlan plan, torch.Device device)
    {
        var model = plan.Model;
        var seed = plan.Trainer.Seed;
        var recomputation = new Recomputation();
        var encoders = model
            .Inputs.Where(input => input.Tuning is not null)
            .Select(input =>
                (
                    Input: input,
                    Feature: InputGroup.IndexOf(model, input),
                    Graph: GraphModel.Create(
                        input.Tuning!,
                        SourceOf(plan, input),
                        seed,
                        device,
                        plan.Trainer,
                        recomputation
                    )
                )
            )
            .ToList();
        var pretrained = encoders.SelectMany(encoder =>
            ParameterNames
                .OfTuning(encoder.Input)
                .Zip(encoder.Graph.Parameters.All, (spec, parameter) =>
                    parameter with
                    {
                        Spec = spec,
                    }
                )
        );

        var added = NetworkParameters.Initialize(
            model with
            {
                Inputs = [.. model.Inputs.Select(input => input with { Tuning = null })],
            },
            seed,
            device
        );
        return new EncoderNetwork(
            new Network(model, added),
            encoders,
            new NetworkParameters([.. pretrained, .. added.All]),
            recomputation
        );
    }

    /// <summary>Reads the graph of an input's encoder.</summary>
    public static TrainableGraph SourceOf(TrainingPlan plan, InputPlan input) =>
        TrainableGraph.Of(plan.FileOf(input.FindEncoder()!).Read());

    /// <summary>Replaces a batch's pixels and tokens with their scaled embeddings.</summary>
    public Batch Encode(Batch batch, bool training)
    {
        var features = batch.Features.ToArray();
        foreach (var (input, feature, graph) in _encoders)
        {
            // A frozen encoder runs as it is served, without dropout.
            var isTrained = graph.Parameters.Trained.Any(parameter =>
                parameter.Tensor.requires_grad
            );
            var embeddings = graph.Combine(
                new Batch(batch.Rows, [features[feature]], []),
                training && isTrained
            );
            var scaling = (VectorTransform)input.Transform;
            features[feature] =
                (embeddings - torch.tensor(scaling.Shift.ToArray()).to(embeddings.device))
                / torch.tensor(scaling.Scale.ToArray()).to(embeddings.device);
        }

        return batch with
        {
            Features = features,
        };
    }

    /// <inheritdoc/>
    public override torch.Tensor Combine(Batch batch, bool training) =>
        Network.Combine(Encode(batch, training), training);

    /// <inheritdoc/>
    public override IReadOnlyList<torch.Tensor> Heads(torch.Tensor combined, bool training) =>
        Network.Heads(combined, training);

    /// <inheritdoc/>
    public override IInspectedModel Inspect() =>
        throw new NotSupportedException(
            "Gradient attributions are not available for pretrained encoders."
        );

    public override void Dispose()
    {
        foreach (var encoder in _encoders)
            encoder.Graph.Dispose();
        Network.Dispose();
        base.Dispose();
    }
}
