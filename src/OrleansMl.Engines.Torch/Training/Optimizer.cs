using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Updates the trainable parameters from their gradients. The caller supplies the step and rate, so the only state is in <see cref="Slots"/>.</summary>
internal abstract class Optimizer : IDisposable
{
    /// <summary>Adam's first moment.</summary>
    public const string FirstMoment = "first_moment";

    /// <summary>Adam's second moment.</summary>
    public const string SecondMoment = "second_moment";

    /// <summary>SGD's velocity.</summary>
    public const string Velocity = "velocity";

    private protected Optimizer(TrainerConfig trainer, NetworkParameters parameters)
    {
        Trainer = trainer;
        Config = trainer.Optimizer;
        Trained = parameters.Trained;
        Shares = [.. Trained.Select(_ => 1.0)];
        Delays = new long[Trained.Count];
        Slots = Config.Kind switch
        {
            OptimizerKind.Adam or OptimizerKind.AdamW => [FirstMoment, SecondMoment],
            _ when Config.Momentum > 0 => [Velocity],
            _ => [],
        };
    }

    /// <summary>The names of the state arrays, each shaped like the trainable parameters.</summary>
    public IReadOnlyList<string> Slots { get; }

    protected TrainerConfig Trainer { get; }

    protected OptimizerConfig Config { get; }

    protected IReadOnlyList<NetworkParameter> Trained { get; }

    /// <summary>Each parameter's learning rate multiplier.</summary>
    protected double[] Shares { get; }

    /// <summary>The steps that each parameter misses while it is frozen.</summary>
    protected long[] Delays { get; }

    /// <summary>Sets the learning rate multipliers. A multiplier of 0 freezes a parameter and disables its gradient.</summary>
    public void SetShares(Func<string, double> shareOf)
    {
        for (var i = 0; i < Shares.Length; i++)
        {
            Shares[i] = shareOf(Trained[i].Spec.Name);
            Trained[i].Tensor.requires_grad = Shares[i] > 0;
        }
    }

    /// <summary>Sets how many steps each parameter misses while it is frozen. Adam's bias correction counts only the steps after those.</summary>
    public void SetDelays(Func<string, long> delayOf)
    {
        for (var i = 0; i < Delays.Length; i++)
            Delays[i] = Math.Max(0, delayOf(Trained[i].Spec.Name));
    }

    /// <summary>Creates the fastest implementation for a device.</summary>
    public static Optimizer Create(
        TrainerConfig trainer,
        NetworkParameters parameters,
        torch.Device device
    ) =>
        device.type == DeviceType.CPU
            ? new SpanOptimizer(trainer, parameters)
            : new TensorOptimizer(trainer, parameters);

    /// <summary>Clips the gradients, changes the parameters and drops the gradients.</summary>
    /// <param name="rate">The learning rate.</param>
    /// <param name="number">The step, from 1.</param>
    public abstract void Step(double rate, long number);

    /// <summary>Zeroes the optimizer state.</summary>
    public void Reset()
    {
        float[][] zeros = [.. Trained.Select(parameter => new float[parameter.Spec.Elements])];
        foreach (var slot in Slots)
            Write(slot, zeros);
    }

    /// <summary>Reads a slot, one array per trainable parameter.</summary>
    public abstract IReadOnlyList<float[]> Read(string slot);

    /// <summary>Reads a slot without copying it where possible. The arrays are valid until the next step.</summary>
    public virtual IReadOnlyList<float[]> Peek(string slot) => Read(slot);

    /// <summary>Overwrites a slot.</summary>
    public abstract void Write(string slot, IReadOnlyList<float[]> values);

    public abstract void Dispose();

    /// <summary>Returns weight decay as a gradient penalty or, for AdamW, a factor on the weights.</summary>
    protected (double Penalty, double Shrink) Decay(double rate) =>
        Config.Kind is OptimizerKind.AdamW
            ? (0, 1 - (rate * Config.WeightDecay))
            : (Config.WeightDecay, 1);
}
