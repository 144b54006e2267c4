using OrleansMl.Core.Numerics;

namespace OrleansMl.Federated.Core.Trends;

/// <summary>Reports that a job's model is useless, diverges, or needed more rounds.</summary>
public static class TrendNotes
{
    private const string Remedy =
        "Lower the learning rate, and check whether the devices' examples have changed.";

    private const double DivergedLossRatio = 1.5;
    private const double DivergedNormRatio = 5;
    private const double RaisedNormRatio = 2;
    private const int RaisedRounds = 3;
    private const int MinEarlierRounds = 2;
    private const double ImprovedLossRatio = 0.98;
    private const double FinalFraction = 0.25;
    private const int MinScores = 3;

    /// <param name="hasUsedAllRounds">Whether the job has ended because it reached <c>stop.rounds</c>.</param>
    public static IEnumerable<string> Find(JobTrend? trend, bool hasUsedAllRounds)
    {
        if (trend is null)
            return [];

        var direction = FindRisingLoss(trend.Scores)
            ?? FindGrowingUpdates(trend)
            ?? (hasUsedAllRounds ? FindImprovement(trend.Scores) : null);
        return direction is null ? trend.Notes : trend.Notes.Append(direction);
    }

    /// <summary>A model that still beats a constant may only have met harder examples.</summary>
    private static string? FindRisingLoss(IReadOnlyList<TrendScore> scores)
    {
        if (scores is not [_, .., var last] || last.Low <= last.Constant)
            return null;

        var best = scores.SkipLast(1).MinBy(score => score.High)!;
        return LossMetrics.Ratio(last.Metric, last.Low, best.High) > DivergedLossRatio
            ? $"The job seems to diverge: {last.Metric} rose from {best.Value:G4} after training round {best.Rounds:N0} to {last.Value:G4} after round {last.Rounds:N0}. {Remedy}"
            : null;
    }

    /// <summary>Momentum, one odd cohort or a drift also enlarge updates, but not this far for several rounds in a row.</summary>
    private static string? FindGrowingUpdates(JobTrend trend)
    {
        var norms = trend.Norms;
        if (norms.Count < MinEarlierRounds + RaisedRounds || IsAtItsBest(trend.Scores))
            return null;

        var usual = OrderStatistics.Median([.. norms.SkipLast(RaisedRounds)]);
        var recent = norms.TakeLast(RaisedRounds).ToList();
        var last = recent[^1];
        var diverges =
            recent.Min() > RaisedNormRatio * usual
            && last > DivergedNormRatio * usual
            && last > recent[0]
            && last > trend.InitialNorm;
        return diverges
            ? $"The job seems to diverge: the norm of a round's weight change grew from {usual:G3} to {last:G3} within {norms.Count} rounds. {Remedy}"
            : null;
    }

    private static bool IsAtItsBest(IReadOnlyList<TrendScore> scores) =>
        scores is [_, .., var last] && scores.All(score => last.Value <= score.Value);

    private static string? FindImprovement(IReadOnlyList<TrendScore> scores)
    {
        if (scores.Count < MinScores || !IsAtItsBest(scores))
            return null;

        var last = scores[^1];
        var earlier = scores.LastOrDefault(
            score => score.Rounds <= (1 - FinalFraction) * last.Rounds,
            scores[0]
        );

        // The last step must keep up that pace, or the loss has leveled off since.
        var previous = scores[^2];
        var fraction = (double)(last.Rounds - previous.Rounds) / (last.Rounds - earlier.Rounds);
        var isImproving =
            LossMetrics.Ratio(last.Metric, last.High, earlier.Value) < ImprovedLossRatio
            && LossMetrics.Ratio(last.Metric, last.Value, previous.Value)
                < Math.Pow(ImprovedLossRatio, fraction);
        return isImproving
            ? $"The model was still improving when the job ended: {last.Metric} fell from {earlier.Value:G4} after training round {earlier.Rounds:N0} to {last.Value:G4} after round {last.Rounds:N0}. Continue from its version in another job."
            : null;
    }
}
