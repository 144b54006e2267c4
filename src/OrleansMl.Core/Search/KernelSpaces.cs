using System.Globalization;

namespace OrleansMl.Core.Search;

/// <summary>Builds the search space of kernel models for one table.</summary>
/// <param name="head">The YAML that all spaces share.</param>
/// <param name="cost">The table's shape.</param>
internal sealed class KernelSpaces(string head, TableCost cost)
{
    /// <summary>The most features after one-hot encoding. With more, distances between rows say little and metric learning is slow.</summary>
    public const int MaxFeatures = 600;

    private const int QuickCenters = 400;
    private const int MaxCenters = 4_000;

    /// <summary>The most centers × features, all of which are read for each prediction.</summary>
    private const int MaxStoredValues = 400_000;

    /// <summary>The fraction of the budget that the folds of one trial may take.</summary>
    private const double TrialFraction = 0.1;

    /// <summary>The seconds per row and pair of centers.</summary>
    private const double PairSeconds = 3e-11;

    /// <summary>Returns the space, with as many centers as the time allows, and the estimated seconds of one fold of its first trial.</summary>
    public (NamedSpace Space, double Seconds) Create(double secondsPerFold)
    {
        var affordable = Math.Sqrt(TrialFraction * secondsPerFold / (cost.Rows * PairSeconds));
        var max = Math.Min(MaxCenters, MaxStoredValues / Math.Max(1, cost.Features));
        var centers = (int)Math.Max(QuickCenters, Math.Min(affordable, max)) / 100 * 100;
        var space = SearchSpace.Read(
            head
                + $$"""
                combiner:
                  type: kernel
                  centers: {{centers}}
                  length_scale: { from: 0.2, to: 3.0, scale: log }
                  metric_iterations: { choices: [0, 1, 2, 3] }
                trainer: { optimizer: { type: newton, penalty: { from: 0.002, to: 3.0, scale: log } } }
                """
        );

        var quick = Values(lengthScale: 0.7, iterations: 1, penalty: 0.05);
        if (cost.Rows > 2 * QuickCenters)
            quick["combiner.centers"] = $"{QuickCenters}";
        return (
            new(
                ModelFamilies.Kernel,
                space,
                [quick, Values(0.5, 2, 0.02), Values(1, 2, 0.4), Values(0.3, 0, 0.1)]
            ),
            0.05 + (cost.Rows * QuickCenters * (2e-8 + (QuickCenters * PairSeconds)))
        );
    }

    private static Dictionary<string, string> Values(
        double lengthScale,
        int iterations,
        double penalty
    ) =>
        new()
        {
            ["combiner.length_scale"] = lengthScale.ToString(CultureInfo.InvariantCulture),
            ["combiner.metric_iterations"] = $"{iterations}",
            ["trainer.optimizer.penalty"] = penalty.ToString(CultureInfo.InvariantCulture),
        };
}
