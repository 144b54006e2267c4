using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>
/// Finds the threshold with the lowest expected cost. For calibrated probabilities, that is c_fp / (c_fp + c_fn) whatever the rows say
/// (Elkan 2001), so held-out rows are needed only to measure the miscalibration. Choosing the cheapest of their scores instead would
/// follow a handful of positives.
/// </summary>
/// <remarks>
/// The true log-odds are modeled as a line in the predicted ones, as in Platt scaling, with a normal prior around the identity. Rows
/// count by their distance from the threshold, because calibration elsewhere does not matter. Newton's method finds the line, and the
/// threshold is where it reaches the odds of the costs. It thus moves from the theoretical one as far as the evidence goes.
/// </remarks>
internal static class CostThreshold
{
    /// <summary>The prior's standard deviation of the line's offset and slope.</summary>
    private const double PriorDeviation = 0.3;

    /// <summary>The standard deviation of the rows' weights around the threshold, in log-odds.</summary>
    private const double Bandwidth = 1.5;

    /// <summary>Even scores without skill need a threshold.</summary>
    private const double MinSlope = 0.05;

    private const double MaxStep = 0.5;
    private const double MaxLogit = 15;
    private const int Iterations = 30;

    /// <param name="costOdds">The cost of a false positive over that of a false negative.</param>
    /// <param name="weightOdds">The class weight of positives over that of negatives, which multiplies the predicted odds.</param>
    /// <param name="ranked">The held-out rows; null if there are none of a class.</param>
    public static double Find(double costOdds, double weightOdds, RankedScores? ranked)
    {
        var target = Math.Log(costOdds);
        var expected = target + Math.Log(weightOdds);
        var levels = ranked?.Levels ?? [];
        double[] scores = [.. levels.Select(level => Logit(level.Score) - expected)];
        var offset = 0.0;
        var slope = 1.0;
        for (var iteration = 0; iteration < Iterations; iteration++)
        {
            const double Precision = 1 / (PriorDeviation * PriorDeviation);
            var center = -offset / slope;
            (double Offset, double Slope) gradient = (
                -Precision * offset,
                -Precision * (slope - 1)
            );
            (double Offset, double Mixed, double Slope) curvature = (Precision, 0, Precision);
            var above = default(RankedScores.Level);
            foreach (var (level, score) in levels.Zip(scores))
            {
                var distance = (score - center) / Bandwidth;
                var weight = Math.Exp(-distance * distance / 2);
                var rows = level.Rows - above.Rows;
                var probability = Logits.Sigmoid(target + offset + (slope * score));
                var residual =
                    weight * (level.TruePositives - above.TruePositives - (rows * probability));
                var variance = weight * rows * probability * (1 - probability);
                gradient.Offset += residual;
                gradient.Slope += residual * score;
                curvature.Offset += variance;
                curvature.Mixed += variance * score;
                curvature.Slope += variance * score * score;
                above = level;
            }

            var determinant =
                (curvature.Offset * curvature.Slope) - (curvature.Mixed * curvature.Mixed);
            var offsetStep =
                ((curvature.Slope * gradient.Offset) - (curvature.Mixed * gradient.Slope))
                / determinant;
            var slopeStep =
                ((curvature.Offset * gradient.Slope) - (curvature.Mixed * gradient.Offset))
                / determinant;

            // The weights move with the threshold, so a full step may overshoot.
            var damping = Math.Min(
                MaxStep,
                MaxStep / Math.Max(Math.Abs(offsetStep), Math.Abs(slopeStep))
            );
            offset += damping * offsetStep;
            slope = Math.Max(MinSlope, slope + (damping * slopeStep));
        }
        return Logits.Sigmoid(Math.Clamp(expected - (offset / slope), -MaxLogit, MaxLogit));
    }

    public static double Logit(double probability) =>
        Math.Clamp(Math.Log(probability / (1 - probability)), -MaxLogit, MaxLogit);
}
