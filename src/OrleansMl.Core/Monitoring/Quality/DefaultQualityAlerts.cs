using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Brings a model's default alerts on quality and labels in line with its outcomes. Consecutive bad blocks have one alert.</summary>
/// <param name="alerts">The model's active and cleared alerts.</param>
/// <param name="forgottenThrough">Alerts on windows up to this time may have been deleted, and are not raised again.</param>
public sealed class DefaultQualityAlerts(
    IReadOnlyList<AlertSnapshot> alerts,
    DateTimeOffset? forgottenThrough,
    DateTimeOffset now
)
{
    private const int IdleWindows = 2;

    private readonly Dictionary<string, AlertSnapshot> _changed = [];
    private readonly List<AlertSnapshot> _raised = [];
    private readonly List<AlertSnapshot> _cleared = [];

    /// <summary>
    /// The settings if the windows are those of a model with continuous training, whose versions are too short-lived to be judged one by
    /// one. All windows must then have the champion's version.
    /// </summary>
    public RetrainingPolicy? Retraining { get; init; }

    /// <summary>The outcomes of later predictions are a selection until their window is complete, so their loss says nothing. Null if that is unknown.</summary>
    public DateTimeOffset? MatureBefore { get; init; }

    /// <summary>Returns the changes. <see cref="AlertChanges.Standing"/> also holds updated alerts of other kinds, and cleared ones.</summary>
    /// <param name="windows">The windows of predictions, oldest first.</param>
    /// <param name="closedThrough">The end of the last window whose inputs have been checked.</param>
    public AlertChanges Evaluate(
        IReadOnlyDictionary<int, LiveTask> tasks,
        IReadOnlyList<QualityWindow> windows,
        DateTimeOffset closedThrough,
        TimeSpan feedbackPeriod
    )
    {
        foreach (var (version, task) in tasks)
        {
            var incidents = alerts
                .Where(alert => IsOf(alert, version) && alert.Kind is AlertKinds.Input)
                .ToList();
            var diagnosis = new QualityDiagnosis(
                task,
                windows,
                incidents,
                closedThrough,
                feedbackPeriod,
                Retraining,
                MatureBefore
            );
            foreach (var incident in incidents)
            {
                // If a severe fault seems harmless, the period has become easier, and the estimate is the better figure.
                if (
                    diagnosis.MeasuredEffects.TryGetValue(incident.Id, out var effect)
                    && (incident.Severity, DiagnosedAlerts.SeverityOf(effect))
                        is not
                        (AlertSeverities.Critical, AlertSeverities.Low)
                )
                    _changed[incident.Id] = incident with
                    {
                        Effect = effect,
                        IsEffectMeasured = true,
                        Severity = DiagnosedAlerts.SeverityOf(effect),
                    };
            }

            var last = windows.Last(window => window.Version == version);
            var isRetired = windows[^1].Begin - last.Begin > (long)IdleWindows * last.Seconds;
            foreach (var run in FindRuns(diagnosis.Verdicts))
                Reconcile(
                    task,
                    run,
                    isCurrent: !isRetired && run[^1].Block == diagnosis.Verdicts[^1].Block,
                    isRetired
                );
        }

        _cleared.AddRange(
            alerts
                .Where(alert =>
                    alert is { Kind: AlertKinds.Quality or AlertKinds.Labels, ClearedAt: null }
                    && !_changed.ContainsKey(alert.Id)
                )
                .Select(alert =>
                    alert with
                    {
                        ClearedAt = now,
                        Reason = "Its outcomes no longer show the fault, or have expired.",
                    }
                )
        );
        return new AlertChanges(
            [.. _changed.Values.ExceptBy(_cleared.Select(alert => alert.Id), alert => alert.Id)],
            _raised,
            _cleared,
            new Dictionary<string, int>()
        );
    }

    private static IEnumerable<List<(OutcomeBlock Block, QualityFinding Finding)>> FindRuns(
        List<(OutcomeBlock Block, QualityFinding? Finding)> verdicts
    )
    {
        List<(OutcomeBlock Block, QualityFinding Finding)> run = [];
        foreach (var (block, finding) in verdicts)
        {
            // A sudden rise during a lasting one is a new fault.
            if (
                run.Count > 0
                && (
                    finding is null
                    || !IsAlike(finding, run[^1].Finding.Kind, run[^1].Finding.Cause)
                    || (finding.IsSudden && !run[^1].Finding.IsSudden)
                )
            )
            {
                yield return run;
                run = [];
            }
            if (finding is not null)
                run.Add((block, finding));
        }
        if (run.Count > 0)
            yield return run;
    }

    private static bool IsAlike(QualityFinding finding, string? kind, string? cause) =>
        finding.Kind == kind && (kind is AlertKinds.Quality || finding.Cause == cause);

    private bool IsOf(AlertSnapshot alert, int version) =>
        Retraining is not null || alert.Version == version;

    private void Reconcile(
        LiveTask task,
        List<(OutcomeBlock Block, QualityFinding Finding)> run,
        bool isCurrent,
        bool isRetired
    )
    {
        var (last, finding) = run[^1];
        var since = run[0].Block.From;
        var overlapping = alerts
            .Where(alert =>
                IsOf(alert, task.Version.Version)
                && IsAlike(finding, alert.Kind, alert.Cause)
                && alert.Since < last.To
                && alert.Until > since
            )
            .ToList();
        var active = overlapping.Find(alert =>
            alert.ClearedAt is null && !_changed.ContainsKey(alert.Id)
        );
        if (active is null && !isCurrent && (overlapping.Count > 0 || last.To <= forgottenThrough))
            return;

        var alert = (
            active ?? DiagnosedAlerts.Create(task.Version, finding.Kind, finding.Cause, since, now)
        ) with
        {
            Version = task.Version.Version,
            Cause = finding.Cause,
            Message = finding.Message,
            Metric = finding.Metric,
            Value = finding.Value,
            Bound = finding.Usual,
            Until = last.To,
            Fraction = last.OutcomeFraction,
            Effect = finding.Effect,
            IsEffectMeasured = finding.Effect is null ? null : true,
            Severity = DiagnosedAlerts.SeverityOf(finding.Effect),
        };
        _changed[alert.Id] = alert;
        if (active is null)
            _raised.Add(alert);
        if (!isCurrent)
            _cleared.Add(
                alert with
                {
                    ClearedAt = now,
                    Reason = isRetired ? "The version has received no recent requests." : null,
                }
            );
    }
}
