using OrleansMl.Cli.Training;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Cli.Serving;

/// <summary>Compares measured metrics with those that training reported.</summary>
/// <param name="examples">The number of measured rows.</param>
/// <param name="prefix">The prefix of the output's metrics in <paramref name="training"/>.</param>
internal sealed class ReportedMetrics(
    IReadOnlyDictionary<string, double> measured,
    long examples,
    Evaluation? training,
    string prefix = ""
)
{
    // Serving and training predictions differ slightly because of floating-point rounding.
    private const double Tolerance = 1e-3;

    /// <summary>What training reported for the measured metrics.</summary>
    public Dictionary<string, double> Values { get; } =
        measured
            .Keys.Where(name => training?.Metrics.ContainsKey(prefix + name) == true)
            .ToDictionary(name => name, name => training!.Metrics[prefix + name]);

    /// <summary>Whether every metric that training reported was reproduced. False if none was reported.</summary>
    public bool MatchesReported =>
        Values.Count > 0 && Values.All(metric => Matches(metric.Key, metric.Value));

    public void ShowTable(
        CliSession session,
        IReadOnlyDictionary<string, double> baseline,
        IReadOnlyDictionary<string, ConfidenceInterval>? intervals
    ) =>
        session.Table(
            TextFormat.OrderMetrics(measured.Keys),
            ("metric", metric => metric),
            ("served", metric => EvaluationText.Score(measured, intervals, metric)),
            ("training reported", metric => EvaluationText.Score(Values, null, metric)),
            ("baseline", metric => EvaluationText.Score(baseline, null, metric))
        );

    /// <summary>Prints each unmet requirement and returns the exit code.</summary>
    public int CheckRequirements(CliSession session, bool check, double? minimumAccuracy)
    {
        var code = ExitCodes.Done;
        if (check && !MatchesReported)
        {
            session.Note(
                Values.Count == 0
                    ? "error: --check has nothing to compare with, because training reported no scores on this split."
                    : $"error: {string.Join("; ", Values.Where(m => !Matches(m.Key, m.Value)).Select(m => $"the served {m.Key} {measured[m.Key]:0.######} differs from the {m.Value:0.######} reported by training"))}."
            );
            code = ExitCodes.Failed;
        }
        if (minimumAccuracy is not { } minimum)
            return code;
        if (!measured.TryGetValue(MetricNames.Accuracy, out var accuracy))
        {
            session.Note(
                "error: --min-accuracy: accuracy is not defined for a regression model or a named task."
            );
            return ExitCodes.Failed;
        }
        if (accuracy >= minimum)
            return code;
        session.Note(
            $"error: the accuracy {accuracy:0.######} is below {minimum:0.######} (--min-accuracy)."
        );
        return ExitCodes.Failed;
    }

    private bool Matches(string name, double reported)
    {
        var difference = Math.Abs(measured[name] - reported);
        return name == MetricNames.Accuracy
            ? examples * difference < 0.5
            : difference
                <= Tolerance
                    * (
                        name
                            is MetricNames.MeanAbsoluteError
                                or MetricNames.RootMeanSquaredError
                                or MetricNames.Perplexity
                            ? Math.Max(Math.Abs(reported), Tolerance)
                            : 1
                    );
    }
}
