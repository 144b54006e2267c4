using OrleansMl.Core.Numerics;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Online;

/// <summary>
/// The weights that a warm-started run publishes. Steps that are large enough to follow drift add noise to a converged model, so the weights in
/// training replace these only once they have predicted unseen events significantly better.
/// </summary>
internal sealed class PublishedWeights(NetworkParameters parameters) : IDisposable
{
    /// <summary>The gain must exceed two standard errors. With fewer, one unusual event could decide.</summary>
    private static readonly double Confidence = LossComparison.ConfidenceOf(2);

    // On the network's device, because every batch of events is scored with them.
    private readonly NetworkParameters _published = parameters.Clone();

    public IReadOnlyList<float[]> ToArrays() => _published.ToArrays();

    public GainSums Sums { get; private set; } = new();

    /// <summary>Whether the last call of <see cref="Choose"/> kept the earlier weights.</summary>
    public bool WereKept { get; private set; }

    /// <summary>Adds by how much a step's loss was lower than that of the published weights.</summary>
    public void Add(double gain)
    {
        if (double.IsFinite(gain))
            Sums = new(Sums.Gain + gain, Sums.SquaredGain + (gain * gain));
    }

    /// <summary>Chooses the weights of the next version.</summary>
    public void Choose()
    {
        WereKept = !LossComparison.OfSums(Sums.Gain, Sums.SquaredGain).IsBetter(Confidence);
        if (!WereKept)
            _published.CopyFrom(parameters);

        // A lead carries over, so that frequent versions gather enough evidence. A deficit would only delay the response to drift.
        if (!WereKept || Sums.Gain <= 0)
            Sums = new();
    }

    /// <summary>Runs an action while the network has the published weights.</summary>
    public void Use(Action action)
    {
        using var trained = parameters.Clone();
        parameters.CopyFrom(_published);
        action();
        parameters.CopyFrom(trained);
    }

    /// <summary>Resumes from a checkpoint. If it has no published weights, they are those in training.</summary>
    public void Restore(TrainingCheckpoint checkpoint)
    {
        _published.Set(checkpoint.Best ?? checkpoint.Model);
        Sums = checkpoint.Header.Gains ?? new();
    }

    public void Dispose() => _published.Dispose();
}
