using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>The expected error (outcome minus prediction) of a regression's open predictions, by ranges of the prediction.</summary>
/// <param name="Bounds">The ascending bounds between the ranges.</param>
public sealed record ErrorTable(double[] Bounds, double[] Errors)
{
    // Silence says much near an outcome that would have arrived, and nothing far from it, so the ranges must be narrow.
    private const int MaxRanges = 12;
    private const int RowsPerRange = 40;

    // A few open cases cannot explain a large drift.
    private const double MaxDeviations = 4;

    private static readonly LabelMeasure Number = new(null);

    /// <summary>Returns the bounds of ranges with about equally many predictions.</summary>
    internal static double[] FindBounds(IEnumerable<Observation> cases) =>
        LabelStrata.FindBounds(cases.Select(Number.Expected), MaxRanges, RowsPerRange);

    /// <summary>Returns the errors that the open cases must have, if the predictions of each range are right on average.</summary>
    internal static ErrorTable Balance(IReadOnlyList<Observation> cases)
    {
        var bounds = FindBounds(cases);
        var ranges = cases.ToLookup(each =>
            OrderStatistics.CountBelow(bounds, Number.Expected(each))
        );
        return new(bounds, [.. Enumerable.Range(0, bounds.Length + 1).Select(BalanceOf)]);

        double BalanceOf(int range)
        {
            double[] errors = [.. ranges[range].Where(each => !each.IsOpen).Select(Number.Error)];
            var open = ranges[range].Count() - errors.Length;
            if (errors.Length == 0 || open == 0)
                return 0;

            var limit = MaxDeviations * Math.Sqrt(errors.Average(error => error * error));
            return Math.Clamp(-errors.Sum() / open, -limit, limit);
        }
    }

    /// <summary>Returns the outcome that is expected of an open prediction.</summary>
    internal double Imply(double predicted) =>
        predicted + Errors[OrderStatistics.CountBelow(Bounds, predicted)];
}
