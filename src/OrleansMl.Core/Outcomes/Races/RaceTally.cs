using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Outcomes.Races;

/// <summary>The discounted, weighted losses of the served predictions and of one rival, on the same outcomes.</summary>
public sealed record RaceTally
{
    /// <summary>Fewer rows say nothing.</summary>
    public const int MinRows = 50;

    // The test is repeated in every cycle, so it is stricter than a promotion's.
    private const double StandardErrors = 3;
    private const double ClearRatio = 1.03;

    /// <summary>
    /// The least total difference of two log losses that is evidence: a likelihood ratio of 1,000. Rows that happen to lack a rare class
    /// all favor the lower probability by about the same amount, which any test of the mean finds significant.
    /// </summary>
    public static double MinLogLikelihoodRatio { get; } = Math.Log(1_000);

    /// <summary>How many rows were scored.</summary>
    public long Rows { get; init; }

    public double Weight { get; init; }

    /// <summary>The discounted number of rows, which is <see cref="Weight"/> if all weigh 1.</summary>
    public double RecentRows { get; init; }

    public double Served { get; init; }

    public double Rival { get; init; }

    /// <summary>The sum of the squared differences, with squared weights.</summary>
    public double Squares { get; init; }

    /// <summary>Whether the rival was also better on the rows that were added last.</summary>
    public bool IsStillBehind { get; init; }

    /// <summary>Like <see cref="IsLost"/>, for a tally of costs.</summary>
    public bool IsCostlier() =>
        Rows >= MinRows && Served > ClearRatio * Rival && IsSignificantlyWorse;

    private bool IsSignificantlyWorse => Served - Rival > StandardErrors * Math.Sqrt(Squares);

    /// <param name="rows">Oldest first.</param>
    /// <param name="discount">The factor by which each row lowers the weight of all earlier ones.</param>
    public RaceTally Add(
        IEnumerable<(double Served, double Rival, double Weight)> rows,
        double discount
    )
    {
        var tally = this;
        var gap = 0.0;
        foreach (var (served, rival, weight) in rows)
        {
            var difference = weight * (served - rival);
            if (!double.IsFinite(difference * difference))
                continue;

            gap += difference;
            tally = new()
            {
                Rows = tally.Rows + 1,
                RecentRows = (discount * tally.RecentRows) + 1,
                Weight = (discount * tally.Weight) + weight,
                Served = (discount * tally.Served) + (weight * served),
                Rival = (discount * tally.Rival) + (weight * rival),
                Squares = (discount * discount * tally.Squares) + (difference * difference),
                IsStillBehind = gap > 0,
            };
        }

        return tally;
    }

    /// <summary>Returns both sides' metric; null if too few rows were scored.</summary>
    public (double Served, double Rival)? FindLosses(RaceLoss loss) =>
        Rows >= MinRows && Weight > 0
            ? (loss.Pool(Served / Weight), loss.Pool(Rival / Weight))
            : null;

    /// <summary>Returns the fraction by which the served metric is below the rival's; null if that is unknown.</summary>
    public double? FindLead(RaceLoss loss) =>
        FindLosses(loss) is (var served, > 0 and var rival) ? 1 - (served / rival) : null;

    /// <summary>Checks whether the served predictions are clearly worse. The variance is taken around zero, so one outlier shows nothing.</summary>
    public bool IsLost(RaceLoss loss) =>
        FindLosses(loss) is var (served, rival)
        && served > ClearRatio * rival
        && IsSignificantlyWorse
        && (
            loss.Metric != CommonMetrics.LogLoss
            || (served - rival) * RecentRows > MinLogLikelihoodRatio
        );
}
