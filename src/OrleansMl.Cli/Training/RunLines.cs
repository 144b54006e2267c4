using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Cli.Training;

/// <summary>
/// Formats run events as log lines: every phase or attempt change, evaluations for one epoch per second and for the last epoch, and periodic
/// progress in between.
/// </summary>
internal sealed class RunLines(TimeProvider timeProvider)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private readonly RunProgressSummary _summary = new();
    private (TrainingRunPhase Phase, int Attempt, int? Position, string? Reason)? _state;
    private readonly List<string> _held = [];
    private readonly HashSet<string> _findings = [];
    private long _written;
    private string? _activity;
    private (bool IsRound, long Number) _period;
    private bool _isShown;
    private bool _hasFolds;
    private double _shownAt = double.NegativeInfinity;

    public IReadOnlyList<string> Of(TrainingEvent e)
    {
        _summary.Add(e);
        var lines = new List<string>();
        var state = (e.Run.Phase, e.Run.Attempt, e.Run.QueuePosition, e.Run.WaitingReason);
        if (_state != state)
        {
            _state = state;
            lines.AddRange(_held);
            _held.Clear();
            var attempt = e.Run.Attempt > 0 ? $", attempt {e.Run.Attempt}" : "";
            lines.Add($"{RunText.Phase(e.Run.Phase, e.Run.QueuePosition)}{attempt}");
            if (e.Run.WaitingReason is { } reason)
                lines.Add($"waiting: {reason}");
        }
        foreach (var point in e.Points)
        {
            if (point.Series == "cross_validation")
                AddFold(point);
            else if (point.Series != "step")
                Add(point);
        }
        // The final findings, which come with the history, are printed with the run's result.
        if (
            e.Run is { Phase: TrainingRunPhase.Running, Diagnostics: { History: null } diagnostics }
        )
            lines.AddRange(
                diagnostics
                    .Findings.Where(finding => _findings.Add(finding.Code))
                    .Select(finding => $"found {finding.Code}: {finding.Message}")
            );

        // The next event of a preparation may be minutes away, so its first one is never held back.
        var preparation =
            e.Run.Phase is TrainingRunPhase.Running ? e.Run.Progress?.Preparation : null;
        var activity = preparation?.Split(':')[0];
        if (preparation is not null && activity != _activity)
            lines.Add(preparation);
        _activity = activity;
        if (
            lines.Count == 0
            && e.Run.Phase == TrainingRunPhase.Running
            && timeProvider.GetElapsedTime(_written) >= Pause
        )
            lines.Add(
                e.Run.Progress?.Preparation
                    ?? (
                        e.Run.Progress is { Step: 0, TotalSteps: 0 }
                            ? "preparing"
                            : $"step {e.Run.Progress?.Step}/{e.Run.Progress?.TotalSteps}: {_summary}"
                    )
            );
        if (lines.Count > 0)
            _written = timeProvider.GetTimestamp();
        return lines;

        void AddFold(MetricPoint point)
        {
            if (!_hasFolds && TunesThreshold(e.Run.Spec))
                lines.Add(
                    "the folds are scored at threshold 0.5; the final scores use the threshold that is tuned after the last fold"
                );
            _hasFolds = true;
            lines.Add(Describe(NameFold(e.Run.Spec, point), point));
        }

        void Add(MetricPoint point)
        {
            // Boosted trees have a single epoch, and report their loss by round.
            var isRound =
                e.Run.Progress?.Epochs == 1
                && point.Values.Count == 1
                && point.Values.ContainsKey("loss");
            var period = (IsRound: isRound, Number: isRound ? point.Step : point.Epoch);

            // Small tables run hundreds of epochs per second. Hold the last skipped epoch until the phase changes.
            if (period != _period)
            {
                _held.Clear();
                _period = period;
                _isShown = point.ElapsedSeconds >= _shownAt + 1;
                if (_isShown)
                    _shownAt = point.ElapsedSeconds;
            }

            // An online run has no validation rows: these are its test scores since the previous line.
            var label =
                e.Run.Spec.Topic is not null && point.Series == "validation"
                    ? $"event {point.Step} test (latest window)"
                    : $"{(isRound ? "step" : "epoch")} {period.Number} {point.Series}";
            (_isShown ? lines : _held).Add(Describe(label, point));
        }
    }

    private static string Describe(string label, MetricPoint point) =>
        $"{label}: {TextFormat.Metrics(point.Values)} ({DurationText.Describe(point.ElapsedSeconds)})";

    private static bool TunesThreshold(TrainingRunSpec spec) =>
        StoredConfigs.Find(spec.Config) is { } config
        && config.Outputs.Any(output => output.Threshold is { Value: null });

    // A fold takes one step for each member of an ensemble.
    private static string NameFold(TrainingRunSpec spec, MetricPoint point) =>
        StoredConfigs.Find(spec.Config) is not { } config ? "fold"
        : config.CrossValidation is { } folds
            ? $"fold {point.Step / Math.Max(1, config.Members.Count)} of {folds.Tried ?? folds.Folds}"
        : "backtest";
}
