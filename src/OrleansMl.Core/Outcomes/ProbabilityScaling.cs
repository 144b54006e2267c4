using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes;

/// <summary>Fits a temperature and an offset per class to predicted probabilities (bias-corrected temperature scaling).</summary>
internal static class ProbabilityScaling
{
    private const int Passes = 40;
    private const double MinSlope = 0.1;
    private const double MinProbability = 1e-12;

    // Keeps the parameters finite if the rows are separable.
    private const double Penalty = 2;

    /// <summary>Returns a prediction with the probabilities that an application's predictor would return.</summary>
    public static PredictedValue Apply(PredictedValue value, Calibration? calibration)
    {
        if (calibration?.Offsets is null || value.Probabilities is not { } classes)
            return value;

        var calibrated = calibration.Apply([.. classes.Keys], [.. classes.Values]);
        return value with { Probabilities = classes.Keys.Zip(calibrated).ToDictionary() };
    }

    /// <summary>Minimizes the log loss by Newton steps on one parameter at a time.</summary>
    /// <param name="start">The parameters toward which the penalty pulls.</param>
    public static Calibration Fit(
        IReadOnlyList<(PredictedValue Predicted, string Label)> rows,
        Calibration start
    )
    {
        string[] classes =
        [
            .. rows.SelectMany(row => row.Predicted.Probabilities?.Keys ?? []).Distinct(),
        ];
        var examples = rows.Select(row =>
                (
                    Logs: Array.ConvertAll(classes, name =>
                        Math.Log(
                            Math.Max(
                                row.Predicted.Probabilities?.GetValueOrDefault(name) ?? 0,
                                MinProbability
                            )
                        )
                    ),
                    Class: Array.IndexOf(classes, row.Predicted.MatchClass(row.Label))
                )
            )
            .Where(example => example.Class >= 0)
            .ToList();
        double[] prior = [.. classes.Select(name => start.Offsets?.GetValueOrDefault(name) ?? 0)];
        double[] offsets = [.. prior];
        var slope = start.Slope;
        for (var pass = 0; pass < Passes; pass++)
        {
            slope = Math.Max(MinSlope, slope - StepOfSlope());

            // The offsets move together, and a full step of each would overshoot.
            var probabilities = examples.ConvertAll(example => Predict(example.Logs));
            for (var k = 0; k < classes.Length; k++)
            {
                var gradient =
                    probabilities.Sum(row => row[k])
                    - examples.Count(example => example.Class == k)
                    + (Penalty * (offsets[k] - prior[k]));
                var curvature = probabilities.Sum(row => row[k] * (1 - row[k])) + Penalty;
                offsets[k] -= Math.Clamp(gradient / curvature, -1, 1) / 2;
            }
        }

        return new Calibration { Slope = slope, Offsets = classes.Zip(offsets).ToDictionary() };

        double StepOfSlope()
        {
            var gradient = Penalty * (slope - start.Slope);
            var curvature = Penalty;
            foreach (var (logs, truth) in examples)
            {
                var probabilities = Predict(logs);
                var mean = probabilities.Zip(logs, (probability, log) => probability * log).Sum();
                gradient += mean - logs[truth];
                curvature += probabilities
                    .Zip(logs, (probability, log) => probability * (log - mean) * (log - mean))
                    .Sum();
            }

            return Math.Clamp(gradient / curvature, -slope / 2, slope / 2);
        }

        double[] Predict(double[] logs)
        {
            double[] weights = [.. logs.Select((log, k) => Math.Exp((slope * log) + offsets[k]))];
            var sum = weights.Sum();
            return Array.ConvertAll(weights, weight => weight / sum);
        }
    }
}
