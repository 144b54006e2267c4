using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// Judges a version's outcomes by the time of their predictions. It keeps no state, so late and corrected outcomes change the past too.
/// </summary>
internal sealed class QualityDiagnosis
{
    private const int RecentBlocks = 8;
    private const int MinRecentBlocks = 2;

    // The first block of an incident may be partly sound.
    private const int OnsetBlocks = 2;

    // Without preceding blocks, a seemingly harmless incident explains no more than this increase.
    private const double EstimateMargin = 0.3;
    private const double MinCoveredTime = 0.75;

    private readonly LiveTask _task;
    private readonly RetrainingPolicy? _retraining;
    private readonly IReadOnlyList<QualityWindow> _all;
    private readonly IReadOnlyList<AlertSnapshot> _incidents;
    private readonly List<OutcomeBlock> _blocks;
    private readonly IReadOnlyDictionary<string, double> _classes;
    private readonly MetricInfo? _metric;
    private readonly List<double> _losses = [];
    private readonly Dictionary<string, List<double>> _onsetEffects = [];

    /// <param name="all">The windows of all of the model's versions, oldest first.</param>
    /// <param name="incidents">The version's alerts on its inputs, active or cleared.</param>
    /// <param name="closedThrough">Later windows are still open, and their inputs unchecked.</param>
    public QualityDiagnosis(
        LiveTask task,
        IReadOnlyList<QualityWindow> all,
        IReadOnlyList<AlertSnapshot> incidents,
        DateTimeOffset closedThrough,
        TimeSpan feedbackPeriod,
        RetrainingPolicy? retraining = null,
        DateTimeOffset? matureBefore = null
    )
    {
        _retraining = retraining;
        _task = task;
        _all = all;
        _incidents = incidents;
        _blocks = [.. OutcomeBlock.Of(all.Where(window => window.Version == task.Version.Version))];
        var total = QualityMeasures.Sum(_blocks.Select(block => block.Sums));
        _metric = task.Evaluator.ChooseMetric(total);
        _classes = task.ClassFractions is { Count: > 0 } trained
            ? trained
            : OutcomeSums
                .ListClasses(total)
                .ToDictionary(each => each.Name, each => (double)each.Loss.Count / total.Rows);

        foreach (var block in _blocks.Where(block => !block.IsYoung(matureBefore)))
            Judge(block, isClosed: block.To <= closedThrough);
        JudgeOneClass(closedThrough, feedbackPeriod);
    }

    /// <summary>The blocks that could be judged, oldest first. A sound one has no finding.</summary>
    public List<(OutcomeBlock Block, QualityFinding? Finding)> Verdicts { get; } = [];

    /// <summary>The relative increase of the loss during an incident, by the ID of its alert.</summary>
    public Dictionary<string, double> MeasuredEffects { get; } = [];

    private void Judge(OutcomeBlock block, bool isClosed)
    {
        var measured = _metric is null ? null : block.Measure(_task.Evaluator, _metric, _classes);

        // An update's test score covers a few rows of one period, so only the recent past is a fair reference.
        double? test =
            _retraining is null
            && _metric is not null
            && _task.FindTestScore(_metric.Name) is { } score
                ? OutcomeBlock.LossOf(_metric, score.Value)
                : null;
        double? recent =
            _losses.Count >= MinRecentBlocks
                ? OrderStatistics.Median([.. _losses.TakeLast(RecentBlocks)])
                : null;
        var check = measured is { } own
            ? new LossCheck(_task, _metric!, block, own.Loss, own.Error, test, recent)
            : null;
        var overlapping = _incidents
            .Where(alert => alert.Since < block.To && alert.Until > block.From)
            .ToList();

        // A broken input can make the predictions much larger or smaller, but hardly turns them around.
        if (
            LabelCheck.Find(_task, block, check?.IsHigh ?? false) is var (cause, message)
            && !(cause is "rescaled_labels" && (!isClosed || overlapping.Exists(IsHarmful)))
        )
        {
            var name = (_metric ?? _task.Evaluator.Primary).Name;
            var value = _task.Evaluator.Estimate(block.Sums, name)?.Value ?? 0;
            if (
                !overlapping.Exists(alert =>
                    alert.Cause is "inverted" or "swapped" && IsSevere(alert)
                )
            )
                Verdicts.Add(
                    (
                        block,
                        new(
                            AlertKinds.Labels,
                            cause,
                            message,
                            name,
                            value,
                            _task.FindTestScore(name)?.Value ?? value
                        )
                    )
                );
            return;
        }

        if (!isClosed || measured is not { Loss: var loss })
            return;
        if (
            overlapping.Count > 0
            && (recent ?? test) is > 0 and var usual
            && Attribute(block, overlapping, (loss / usual) - 1, isSudden: recent is not null)
        )
            return;

        Verdicts.Add(
            (
                block,
                check!.Find() is { } finding && !IsDaily(block, loss, test ?? recent)
                    ? finding
                    : null
            )
        );
        _losses.Add(loss);
    }

    private static bool IsHarmful(AlertSnapshot alert) => alert.Severity != AlertSeverities.Low;

    private static bool IsSevere(AlertSnapshot alert) => alert.Severity == AlertSeverities.Critical;

    /// <summary>
    /// Returns whether incidents explain a block's loss, and records it as the effect of a single one. A rise that begins with an incident is
    /// its effect, however small the estimate. A later rise is a new fault.
    /// </summary>
    /// <param name="isSudden">Whether the effect is relative to the preceding blocks, and not to the test score.</param>
    private bool Attribute(
        OutcomeBlock block,
        List<AlertSnapshot> incidents,
        double effect,
        bool isSudden
    )
    {
        var newest = incidents.MaxBy(alert => alert.Since)!;
        var onset = _onsetEffects.GetValueOrDefault(newest.Id, []);
        var isHarmful = incidents.Exists(IsHarmful);
        if (onset.Count >= OnsetBlocks)
            return isHarmful && 1 + effect <= LossCheck.HighFactor * (1 + onset.Max());
        if (!isSudden && !isHarmful && effect > EstimateMargin)
            return false;

        _onsetEffects[newest.Id] = [.. onset, effect];
        var covered =
            new[] { newest.Until!.Value, block.To }.Min()
            - new[] { newest.Since!.Value, block.From }.Max();
        if (
            incidents.Count == 1
            && block.IsComplete
            && covered >= MinCoveredTime * (block.To - block.From)
        )
            MeasuredEffects[newest.Id] = effect;
        return isHarmful || DiagnosedAlerts.SeverityOf(effect) != AlertSeverities.Low;
    }

    /// <summary>Returns whether a high loss is that of a rush hour: the day as a whole is sound, and the same hours were bad a day or a week ago.</summary>
    private bool IsDaily(OutcomeBlock block, double loss, double? usual)
    {
        var day = TimeSpan.FromDays(1);
        return block.To - block.From < day / 2
            && LossBetween(block.To - day, block.To) < LossCheck.HighFactor * usual
            && new[] { day, 7 * day }.Any(ago =>
                LossBetween(block.From - ago, block.To - ago) * LossCheck.HighFactor > loss
            );
    }

    private double? LossBetween(DateTimeOffset from, DateTimeOffset to)
    {
        var windows = _all.Where(window =>
            window.Begin >= from.ToUnixTimeSeconds() && window.Begin < to.ToUnixTimeSeconds()
        );
        return
            _task.Evaluator.Estimate(
                QualityMeasures.Sum(windows.Select(window => window.Tally)),
                _metric!.Name
            )
                is { } estimate
            ? OutcomeBlock.LossOf(_metric, estimate.Value)
            : null;
    }

    /// <summary>Reports one class that arrives alone. If the other one has arrived before, it may just be late.</summary>
    private void JudgeOneClass(DateTimeOffset closedThrough, TimeSpan feedbackPeriod)
    {
        if (_blocks.Count == 0 || OutcomeSums.FindOnlyClass(_blocks[^1].Sums) is not { } label)
            return;

        var first =
            _blocks.FindLastIndex(block =>
                block.IsComplete || OutcomeSums.FindOnlyClass(block.Sums) != label
            ) + 1;
        var wait =
            first == 0 && _retraining?.DefaultOutcome is null
                ? TimeSpan.FromSeconds((double)QualityClock.OneClassWindows * _all[0].Seconds)
                : feedbackPeriod;
        if (first == _blocks.Count || closedThrough - _blocks[first].From < wait)
            return;

        var all = new OutcomeBlock(
            _blocks[first].From,
            _blocks[^1].To,
            QualityMeasures.Sum(_blocks.Skip(first).Select(block => block.Sums))
        );
        Verdicts.Add((all, LabelCheck.OnlyOneClass(label, all.OutcomeFraction)));
    }
}
