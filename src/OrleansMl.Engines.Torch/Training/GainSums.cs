namespace OrleansMl.Engines.Torch.Training;

/// <summary>How much lower an online run's loss was than that of its published weights, summed over steps.</summary>
internal sealed record GainSums(double Gain = 0, double SquaredGain = 0);
