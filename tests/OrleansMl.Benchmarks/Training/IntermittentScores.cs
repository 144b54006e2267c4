using System.Globalization;

namespace OrleansMl.Benchmarks.Training;

/// <summary>Scores the 80% intervals of series with many zeros, beside each series' own quantiles.</summary>
internal static class IntermittentScores
{
    private const double Tail = 0.1;

    /// <param name="file">A CSV file whose fourth and fifth columns have the intervals, ordered by series and time.</param>
    public static BenchRow[] Score(string name, ForecastSeries series, string file)
    {
        var scores = File.ReadLines(file)
            .Skip(1)
            .Select(line => Array.ConvertAll(line.Split(',')[3..5], TablesBench.Number))
            .Chunk(series.Horizon)
            .Zip(series.Values, ScoreOne)
            .ToList();
        name = string.Create(CultureInfo.InvariantCulture, $"{name}, {scores.Count:N0} series");
        return
        [
            BenchRow.AtLeast(
                $"{name}: mean coverage",
                "fraction",
                scores.Average(each => each.Coverage),
                limit: 0.75
            ),
            BenchRow.AtLeast(
                $"{name}: series with half of their values covered",
                "fraction",
                scores.Average(each => each.Coverage >= 0.5 ? 1.0 : 0),
                limit: 0.9
            ),
            BenchRow.Against(
                $"{name}: pinball loss, beside each series' own quantiles",
                "units",
                [scores.Average(each => each.Loss)],
                [scores.Average(each => each.OwnLoss)],
                largerIsBetter: false
            ),
        ];
    }

    private static (double Coverage, double Loss, double OwnLoss) ScoreOne(
        double[][] intervals,
        double[] values
    )
    {
        double[] past = [.. values[..^intervals.Length].Order()];
        double[] own = [Quantile(Tail), Quantile(1 - Tail)];
        var steps = values[^intervals.Length..].Zip(intervals, (value, ends) => (value, ends));
        return (
            steps.Average(step => step.ends[0] <= step.value && step.value <= step.ends[1] ? 1 : 0),
            steps.Average(step => Loss(step.value, step.ends)),
            steps.Average(step => Loss(step.value, own))
        );

        // The value that minimizes the pinball loss on the history.
        double Quantile(double level) => past[(int)Math.Ceiling((level * past.Length) - 1e-9) - 1];
    }

    private static double Loss(double value, double[] ends) =>
        (Pinball(value - ends[0], Tail) + Pinball(value - ends[1], 1 - Tail)) / 2;

    private static double Pinball(double error, double level) =>
        Math.Max(level * error, (level - 1) * error);
}
