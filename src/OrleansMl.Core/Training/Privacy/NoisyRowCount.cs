using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Privacy;

namespace OrleansMl.Core.Training.Privacy;

/// <summary>
/// Counts the training rows of a dataset whose owner has declared no count. The steps and the sampling rate are published and follow
/// from it, and even a rounded count would reveal the row that tips it.
/// </summary>
public static class NoisyRowCount
{
    /// <summary>The count only has to be roughly right, so nearly all of ε goes to the weights.</summary>
    private const double Fraction = 0.02;

    /// <summary>Returns the part of a run's ε that the count spends.</summary>
    public static double EpsilonOf(PrivacyConfig privacy) => Fraction * privacy.Epsilon;

    /// <summary>Draws the count with the Laplace mechanism. A run must keep the result for all its attempts.</summary>
    public static long Draw(DatasetManifest dataset, PrivacyConfig privacy, SecureRandom random) =>
        Round(CountExactly(dataset) + (random.NextLaplace() / EpsilonOf(privacy)));

    /// <summary>Checks whether a stored private run was planned with the exact statistics of its dataset.</summary>
    public static bool IsMissingIn(TrainingRunSpec spec) =>
        spec is { Privacy.Rows: null, DatasetPolicy: null };

    /// <summary>Returns the count without noise, for a plan that no run of the cluster will execute.</summary>
    internal static long Preview(DatasetManifest dataset) => Round(CountExactly(dataset));

    private static long CountExactly(DatasetManifest dataset) =>
        dataset.Statistics.FirstOrDefault(split => split.Split == "train")?.Rows ?? 0;

    private static long Round(double count) =>
        Math.Clamp(PrivacyPolicies.RoundCount(count), 2, int.MaxValue);
}
