using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Versions;

namespace OrleansMl.Core.Comparisons;

/// <summary>
/// Decides from the scores that are known at its registration whether a version is clearly worse than the served one. Unlike a
/// <see cref="NoRegressionCheck"/>, it scores no rows, so a run's result can say at once which version serves.
/// </summary>
/// <param name="Candidate">The new version.</param>
/// <param name="Served">The version that it would replace.</param>
/// <param name="Rescored">The served version's scores on the candidate's rows; null if it has only its own.</param>
public sealed record StoredScoreCheck(
    ModelVersionSnapshot Candidate,
    ModelVersionSnapshot Served,
    Evaluation? Rescored = null
)
{
    private const int MinRows = 10;
    private const double StandardErrorsPerMargin = 1.96;

    // A weak model beats its baseline on some samples and not on others, but keeps most of its lead.
    private const double KeptFractionOfLead = 0.5;

    // On a few dozen test rows, not even a good model is significantly better than its baseline, and leads vary more.
    private const double UnprovenLead = 0.1;
    private const double KeptFractionOfUnprovenLead = 0.25;

    private static readonly string[] HeldOutSplits = ["test", "cross_validation", "validation"];

    // No honest model reaches the scores of one that has these warnings.
    private static readonly string[] Inflating =
    [
        TrainingWarningCodes.TargetLeakage,
        TrainingWarningCodes.TrainTestOverlap,
        TrainingWarningCodes.TemporalLeakage,
        TrainingWarningCodes.GroupLeakage,
        TrainingWarningCodes.BlockedData,
    ];

    private static readonly (string Code, string Reason)[] Withdrawn =
    [
        (TrainingWarningCodes.BlockedData, "it was trained on rows of a blocked dataset version"),
        (TrainingWarningCodes.RolledBackStart, "it continues a version that was rolled back"),
    ];

    /// <summary>Whether the scores describe other batches or periods, or ignore new sample weights, so that a rule's promotion must also wait for a comparison on the same rows.</summary>
    public bool NeedsSameRows =>
        Candidate.Lineage is { Run: not null, QuantizedFrom: null, Privacy: null }
        && (
            TrainedVersion.Of(Candidate).IsUpdate
            || HasOtherWeights
            || (
                TaskRegistry.Of(Candidate.Signature).Windows is { } windows
                && windows.NeedsRescoring(Candidate.Evaluations, Served.Evaluations)
            )
        );

    // Scores of different periods would keep a version that was lucky, however stale it grows.
    private bool HasIndependentScores =>
        IndependentScores.AreOnSameRows(Candidate.Evaluations, Served.Evaluations);

    // Stored scores are unweighted, and a version that favors other rows loses on them by design.
    private bool HasOtherWeights =>
        !TrainedVersion
            .Of(Candidate)
            .SampleWeights.SequenceEqual(TrainedVersion.Of(Served).SampleWeights);

    /// <summary>Checks whether a version's scores describe only its last events. An online run compares its weights itself.</summary>
    public static bool IsOnline(ModelVersionSnapshot version) =>
        version is { Lineage.Run: not null } && TrainedVersion.Of(version).IsOnline;

    /// <summary>Returns the reason to keep the served version; null if there is none.</summary>
    public string? FindObjection()
    {
        // Its scores do not show what was wrong with its rows or its start.
        if (
            Withdrawn
                .FirstOrDefault(each =>
                    HasWarning(Candidate, each.Code) && !HasWarning(Served, each.Code)
                )
                .Reason is
            { } reason
        )
            return reason;

        return HasIndependentScores
            ? FindIndependentObjection()
            : Compare(HeldOut(Candidate), Rescored ?? HeldOut(Served));
    }

    /// <summary>Returns what a comparison on the test rows of a flattering split cannot show; null if there is no such reason.</summary>
    public string? FindIndependentObjection() =>
        HasIndependentScores
        && Compare(
            IndependentScores.Of(Candidate.Evaluations),
            IndependentScores.Of(Served.Evaluations)
        )
            is { } objection
            ? $"{objection}. Here {IndependentScores.Explain(Candidate.Warnings, areKnown: true)}"
            : null;

    private string? Compare(Evaluation? own, Evaluation? served)
    {
        if (
            own is null
            || served is null
            || !VersionKinds.HaveSameTargets(Candidate, Served)
            || HasOtherWeights
            || Inflating.Any(code => HasWarning(Served, code) && !HasWarning(Candidate, code))
        )
            return null;

        var deciding = VersionKinds.DecidingMetricOf(Candidate);
        var outputs = own.BeatsBaseline.Keys.Union(served.BeatsBaseline.Keys).ToList();
        return outputs
            .DefaultIfEmpty("")
            .Select(output =>
            {
                var prefix = outputs.Count > 1 ? MetricNames.Prefix(output, outputs.Count) : "";
                return FindBaselineFailure(own, served, output, Named(deciding, prefix))
                    ?? CompareScores(own, served, ChooseMetric(own, served, deciding, prefix));
            })
            .FirstOrDefault(objection => objection is not null);
    }

    private static Evaluation? HeldOut(ModelVersionSnapshot version) =>
        HeldOutSplits
            .SelectMany(split => version.Evaluations.Where(each => each.Split == split))
            .FirstOrDefault(each => each.Examples >= MinRows);

    private static bool HasWarning(ModelVersionSnapshot version, string code) =>
        version.Warnings?.Any(warning => warning.Code == code) == true;

    private static MetricInfo Named(MetricInfo metric, string prefix) =>
        metric with
        {
            Name = prefix + metric.Name,
        };

    // ROC AUC comes first, because class weights and a changed frequency of the classes move the log loss of an equally good model.
    private static MetricInfo? ChooseMetric(
        Evaluation own,
        Evaluation served,
        MetricInfo deciding,
        string prefix
    ) =>
        new[] { CommonMetrics.RocAuc, deciding, CommonMetrics.LogLoss, CommonMetrics.Rmse }
            .Select(metric => Named(metric, prefix))
            .FirstOrDefault(metric =>
                double.IsFinite(metric.LossIn(own.Metrics) - metric.LossIn(served.Metrics))
            );

    /// <summary>Returns the fraction of its baseline's loss that a model avoids; NaN without a baseline.</summary>
    private static double LeadOf(Evaluation scores, MetricInfo metric) =>
        1 - (metric.LossIn(scores.Metrics) / metric.LossIn(scores.Baseline));

    /// <summary>Returns a version's lead over all its held-out rows; NaN without a baseline.</summary>
    private static double LeadOf(ModelVersionSnapshot version, MetricInfo metric)
    {
        var splits = version
            .Evaluations.Where(each =>
                HeldOutSplits.Contains(each.Split) && double.IsFinite(LeadOf(each, metric))
            )
            .ToList();
        return 1
            - (
                splits.Sum(each => each.Examples * metric.LossIn(each.Metrics))
                / splits.Sum(each => each.Examples * metric.LossIn(each.Baseline))
            );
    }

    // A federated job's central evaluation has no intervals, so the number of rows gives a rough one.
    private static double MarginOf(Evaluation scores, MetricInfo metric)
    {
        if (scores.ConfidenceIntervals.TryGetValue(metric.Name, out var interval))
            return (interval.High - interval.Low) / 2;

        var loss = metric.LossIn(scores.Metrics);
        var deviation =
            metric.Scale is MetricScale.Fraction ? Math.Sqrt(loss * (1 - loss)) : Math.Abs(loss);
        return StandardErrorsPerMargin * deviation / Math.Sqrt(scores.Examples);
    }

    /// <summary>Returns whether a named task continues such versions with its own trainer, which scores only a part of the new rows.</summary>
    internal static bool IsUpdatedByItsTask(ModelVersionSnapshot version) =>
        TaskRegistry.Of(version.Signature) is { IsNamed: true } task
        && task.Supports(TaskCapability.Updates);

    private static bool IsScoredOnOneBatch(ModelVersionSnapshot version) =>
        TrainedVersion.Of(version).IsUpdate
        || (version.Lineage.Parent is not null && IsUpdatedByItsTask(version));

    private string? FindBaselineFailure(
        Evaluation own,
        Evaluation served,
        string output,
        MetricInfo metric
    )
    {
        if (own.BeatsBaseline.GetValueOrDefault(output, true))
            return null;

        var lead = LeadOf(own, metric);
        var fails = (
            served.BeatsBaseline.GetValueOrDefault(output),
            IsScoredOnOneBatch(Candidate)
        ) switch
        {
            (true, true) => own.Examples >= RegressionLimit.ManyRows && lead <= 0,
            (true, false) => !(lead >= KeptFractionOfLead * LeadOf(served, metric)),
            (false, false) => Rescored is null
                && LeadOf(Served, metric) is >= UnprovenLead and var before
                && LeadOf(Candidate, metric) < KeptFractionOfUnprovenLead * before,
            _ => false,
        };
        return fails
            ? $"unlike version {Served.Id.Version}, it is not clearly better than a baseline that ignores the inputs"
            : null;
    }

    private string? CompareScores(Evaluation own, Evaluation served, MetricInfo? metric)
    {
        // Privacy costs accuracy on purpose.
        if (
            metric is null
            || (Candidate.Lineage.Privacy is not null && Served.Lineage.Privacy is null)
        )
            return null;

        // An error that has grown only with its baseline's comes from the unit or the spread of the labels.
        var leadMargin = MarginOf(own, metric) / metric.LossIn(own.Baseline);
        if (
            Rescored is null
            && (
                NeedsSameRows
                || IsScoredOnOneBatch(Candidate)
                || (IsScoredOnOneBatch(Served) && IsUpdatedByItsTask(Served))
                || LeadOf(own, metric) >= LeadOf(served, metric) - leadMargin
            )
        )
            return null;

        var reference = metric.LossIn(served.Metrics);
        var first = MarginOf(own, metric);
        var second = MarginOf(served, metric);
        var comparison = LossComparison.OfMargin(
            reference - metric.LossIn(own.Metrics),
            Rescored is null ? double.Hypot(first, second) : Math.Max(first, second),
            own.Examples
        );
        return RegressionLimit.OfRetraining.IsExceeded(comparison, metric, reference)
            ? $"it is clearly worse than version {Served.Id.Version} on {(Rescored is null ? "their own held-out rows" : "the same rows")}: {MetricCatalog.WordsOf(metric.Name)} {own.Metrics[metric.Name]:G3} vs. {served.Metrics[metric.Name]:G3}"
            : null;
    }
}
