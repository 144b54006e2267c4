using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>
/// The examples that a job's start has learned, whose devices may have left. They are assumed to resemble the job's own examples, except
/// that they lack the new features. A version therefore stores only their number, and no curvature that could reveal a row.
/// </summary>
/// <param name="Examples">Their number, or null if it is unknown.</param>
[GenerateSerializer, Immutable]
[Alias("oml.NewtonPrior")]
public sealed record NewtonPrior([property: Id(0)] double? Examples)
{
    /// <summary>Central rows may be synthetic, or of other people. This many steady a small fleet, and still let a larger one overrule them.</summary>
    private const long MaxCentralRows = 300;

    /// <summary>Whether the start has learned more examples than count.</summary>
    [Id(1)]
    public bool IsCapped { get; init; }

    /// <summary>Returns the prior of a version that the cluster trained.</summary>
    public static NewtonPrior OfCentralRows(long rows) =>
        new(Math.Min(rows, MaxCentralRows)) { IsCapped = rows > MaxCentralRows };

    /// <summary>Returns the job's examples over the start's, or 1 if either number is unknown.</summary>
    /// <param name="totals">The job's latest training round, if it has a curvature.</param>
    public double FindGrowth(RoundTotals? totals) =>
        totals is not null && Examples is double earlier and > 0 && !IsCapped
            ? CountDistinct(totals, totals.Step) / earlier
            : 1;

    /// <summary>
    /// Returns the examples that a job's weights stand for. Devices that stay may show the same examples to every job, so the start's
    /// and the job's are averaged instead of added. Old examples then also fade.
    /// </summary>
    /// <param name="totals">The job's latest training round.</param>
    public static double CountLearned(NewtonPrior? prior, RoundTotals totals)
    {
        var own = CountDistinct(totals, totals.Step);
        return Math.Max(own, (own + (prior?.Examples ?? 0)) / 2);
    }

    /// <summary>Returns the different examples that the memory holds after some rounds like this one.</summary>
    internal static double CountDistinct(RoundTotals totals, int rounds) =>
        totals.A * Math.Min(Math.Min(rounds, Newton.MaxRememberedRounds), totals.RoundsPerPass());
}
