using OrleansMl.Core.Training.Adversarial;
using OrleansMl.Engines.Torch.Attacks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Updates.Numbers;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training.Steps;

/// <summary>Replaces each training batch with the result of a PGD attack from a random start. It has no state that a checkpoint would need.</summary>
internal sealed class AdversarialBatches(StepContext context, AdversarialConfig config)
    : IBatchTransform,
        IDisposable
{
    private readonly torch.Generator _generator = new();
    private readonly GroupBounds[] _bounds = GroupBounds.Of(
        context.Plan.Model,
        PerturbationRange.Of(context.Job.Dataset, context.Plan.Model),
        config.Epsilon,
        context.Batcher.Device
    );

    /// <inheritdoc/>
    public Batch Apply(Batch batch, long step)
    {
        var position = (step * context.Job.Part.Of) + context.Job.Part.Place;
        var random = SplitMix64.For(context.Plan.Trainer.Seed, RandomPurpose.Attack, position);
        _generator.manual_seed((long)(random.Next() >> 1));

        var attack = new PerturbedBatch(batch, _bounds);
        attack.Randomize(_generator);
        for (var i = 0; i < config.Steps; i++)
        {
            using var scope = torch.NewDisposeScope();
            attack.Ascend(
                context.Network,
                outputs => context.Loss.Of(outputs, batch),
                PerturbedBatch.StepSize(config.Steps)
            );
        }
        return attack.ToBatch();
    }

    public void Dispose()
    {
        _generator.Dispose();
        Array.ForEach(_bounds, group => group.Dispose());
    }
}
