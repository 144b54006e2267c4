using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Monitoring;

/// <summary>Computes a model's monitoring state after windows have closed.</summary>
internal static class MonitoringWindowClosing
{
    public static ModelWatchState Close(
        ModelWatchState state,
        VersionProfile profile,
        WatchPolicy policy,
        int version,
        IReadOnlyList<WindowCounts> closed,
        DateTimeOffset now,
        WatchOptions options,
        IReadOnlyList<string>? problems = null
    )
    {
        var stored = FindOrBegin(state, profile, closed[0]);

        foreach (var window in closed)
        {
            stored = stored with
            {
                Total = stored.Total is null ? window : WatchCounts.Add(stored.Total, window),
                Closed =
                    window.Calls == 0
                        ? stored.Closed
                        : [.. stored.Closed.Append(window).TakeLast(policy.KeptWindows)],
                ClosedThrough = window.Window,
            };
            // The rules measure only requests that were served.
            if (window.Calls == 0)
                continue;

            List<AlertSnapshot> active =
            [
                .. state.Alerts.Where(a =>
                    a is { Kind: null, ClearedAt: null }
                    && a.Version == version
                    && !QualityMeasures.IsQuality(a.Measure)
                ),
            ];
            var changes = AlertEvaluation.AfterWindow(
                policy,
                profile,
                stored.Closed,
                active,
                stored.Streaks,
                now
            );
            stored = stored with { Streaks = changes.Streaks };
            state = Apply(state, changes, active, options);
        }

        // Forgetting a version clears its alerts, so those that have one go last. One without a closed window has just begun.
        var alerted = state
            .Alerts.Where(alert =>
                alert is { Kind: AlertKinds.Input or AlertKinds.Rejections, ClearedAt: null }
            )
            .Select(alert => alert.Version)
            .ToHashSet();
        VersionWatchState[] versions =
        [
            .. state
                .Versions.Where(v => v.Version != version)
                .Append(stored with { Problems = problems })
                .OrderBy(v => v.Version == version || alerted.Contains(v.Version))
                .ThenBy(v => (LastWindowOf(v), v.Version))
                .TakeLast(options.VersionsPerModel),
        ];
        var idleSince = now.AddSeconds(-(double)policy.KeptWindows * profile.WindowSeconds);
        var recent = versions
            .Where(v => v.Version == version || LastWindowOf(v) >= profile.WindowOf(idleSince))
            .Select(v => v.Version)
            .ToHashSet();

        // A default alert must not mark the model forever once a newer version has taken over its traffic.
        return ClearOrphanedAlerts(
            state with
            {
                Versions = versions,
            },
            alert =>
                (DefaultAlerts.Includes(alert) || alert.Kind is not (null or AlertKinds.Retraining))
                && alert.RaisedAt < idleSince
                && !recent.Contains(alert.Version),
            now,
            options
        );

        long LastWindowOf(VersionWatchState v) =>
            Math.Max(v.ClosedThrough, profile.WindowOf(v.Since));
    }

    /// <summary>
    /// Gives a version of continuous training the alerts on the inputs of those that it has replaced. A fault of the requests outlasts them,
    /// and only the version that gets the requests can tell when it ends.
    /// </summary>
    /// <param name="isBusy">Whether an earlier version still gets requests.</param>
    public static ModelWatchState InheritInputAlerts(
        ModelWatchState state,
        int version,
        Func<int, bool> isBusy
    )
    {
        var inherited = state
            .Alerts.Where(alert =>
                alert is { Kind: AlertKinds.Input, ClearedAt: null }
                && alert.Version < version
                && !isBusy(alert.Version)
            )
            .Select(alert => alert.Id)
            .ToHashSet();
        if (inherited.Count == 0)
            return state;

        return state with
        {
            Alerts =
            [
                .. state.Alerts.Select(alert =>
                    inherited.Contains(alert.Id) ? alert with { Version = version } : alert
                ),
            ],
            Versions =
            [
                .. state.Versions.Select(each => each.Version == version ? AsSubtle(each) : each),
            ],
        };

        // A short block may not show the fault.
        VersionWatchState AsSubtle(VersionWatchState own) =>
            own with
            {
                Inputs = (own.Inputs ?? new()) with
                {
                    Subtle = [.. own.Inputs?.Subtle ?? [], .. inherited],
                },
            };
    }

    /// <summary>Raises the alerts that do not wait for their window to close; returns the same state if there are none.</summary>
    public static ModelWatchState RaiseEarly(
        ModelWatchState state,
        VersionProfile profile,
        WatchPolicy policy,
        WindowCounts open,
        DateTimeOffset now,
        WatchOptions options
    )
    {
        var stored = FindOrBegin(state, profile, open);
        var raised =
            open.Calls == 0
                ? []
                : AlertEvaluation.RaiseEarly(
                    policy,
                    profile,
                    [.. stored.Closed, open],
                    [
                        .. state.Alerts.Where(a =>
                            a.Version == stored.Version && a.ClearedAt is null
                        ),
                    ],
                    now
                );
        if (raised.Count == 0)
            return state;

        // The alerts of a version without a record would be cleared as orphans.
        return Apply(
            state with
            {
                Versions = [.. state.Versions.Where(v => v.Version != stored.Version), stored],
            },
            new AlertChanges(raised, raised, [], stored.Streaks),
            [],
            options
        );
    }

    /// <summary>Replaces the evaluated alerts with their new state, and queues notifications.</summary>
    public static ModelWatchState Apply(
        ModelWatchState state,
        AlertChanges changes,
        IReadOnlyList<AlertSnapshot> evaluated,
        WatchOptions options
    )
    {
        var others = state.Alerts.Where(a => !evaluated.Any(j => j.Id == a.Id));
        var escalated = changes.Standing.Where(alert =>
            alert is { Severity: AlertSeverities.Critical, ClearedAt: null }
            && state.Alerts.Any(before =>
                before.Id == alert.Id && before.Severity != alert.Severity
            )
        );
        return Trim(
            state with
            {
                Alerts =
                [
                    .. others
                        .Concat(changes.Standing)
                        .Concat(changes.Cleared)
                        .OrderBy(a => a.RaisedAt),
                ],
                Unpublished =
                [
                    .. state.Unpublished,
                    .. changes.Raised.Select(a => new AlertNotice { Raised = true, Alert = a }),
                    .. escalated.Select(a => new AlertNotice
                    {
                        Raised = true,
                        IsEscalation = true,
                        Alert = a,
                    }),
                    .. changes.Cleared.Select(a => new AlertNotice { Raised = false, Alert = a }),
                ],
            },
            options
        );
    }

    /// <summary>
    /// Silences the default rules for the inputs that are checked for incidents instead, and restores them for the others.
    /// </summary>
    /// <param name="isChecked">Whether one of the version's inputs is checked.</param>
    public static ModelWatchState ApplySilence(
        ModelWatchState state,
        int version,
        Func<string?, bool> isChecked,
        DateTimeOffset now
    )
    {
        var unannounced = state
            .Unpublished.Where(notice => notice.Raised)
            .Select(notice => notice.Alert.Id)
            .ToHashSet();
        var wrong = state.Alerts.Where(alert =>
            alert.Version == version
            && DefaultAlerts.Includes(alert)
            && (alert.ClearedAt is null || unannounced.Contains(alert.Id))
            && DefaultAlerts.IsSilent(alert) != isChecked(alert.Feature)
        );
        foreach (var alert in wrong)
        {
            var switched = DefaultAlerts.IsSilent(alert)
                ? alert with
                {
                    Severity = null,
                }
                : DefaultAlerts.Silence(alert);
            List<AlertSnapshot> replacements = [switched];
            List<AlertNotice> notices =
            [
                .. state.Unpublished.Select(notice =>
                    notice.Alert.Id == alert.Id
                        ? notice with
                        {
                            Alert = notice.Alert with { Severity = switched.Severity },
                        }
                        : notice
                ),
            ];

            // Those who were told of the alert, or were not, need to hear of the change.
            if (!unannounced.Contains(alert.Id) && DefaultAlerts.IsSilent(alert))
                notices.Add(new AlertNotice { Raised = true, Alert = switched });
            else if (!unannounced.Contains(alert.Id))
            {
                var cleared = alert with
                {
                    ClearedAt = now,
                    Reason = "The input is now checked for incidents instead.",
                };
                replacements = [cleared, switched with { Id = $"{alert.Id}.silent" }];
                notices.Add(new AlertNotice { Raised = false, Alert = cleared });
            }

            state = state with
            {
                Alerts =
                [
                    .. state.Alerts.SelectMany(each => each.Id == alert.Id ? replacements : [each]),
                ],
                Unpublished = notices,
            };
        }
        return state;
    }

    public static VersionWatchState FindOrBegin(
        ModelWatchState state,
        VersionProfile profile,
        WindowCounts first
    ) =>
        state.Versions.FirstOrDefault(v =>
            v.Version == profile.Version.Version && v.Profile == profile.Key
        )
        ?? new VersionWatchState
        {
            Version = profile.Version.Version,
            Profile = profile.Key,
            Since = profile.BeginOf(first.Window),
        };

    /// <summary>Clears the alerts of versions that are no longer tracked, since nothing else would clear them.</summary>
    private static ModelWatchState ClearOrphanedAlerts(
        ModelWatchState state,
        Func<AlertSnapshot, bool> isObsolete,
        DateTimeOffset now,
        WatchOptions options
    )
    {
        var known = state.Versions.Select(v => v.Version).ToHashSet();
        var orphans = state
            .Alerts.Where(a =>
                a.ClearedAt is null
                && (!known.Contains(a.Version) || isObsolete(a))
                && !QualityMeasures.IsQuality(a.Measure)
            )
            .Select(a =>
                a with
                {
                    ClearedAt = now,
                    Reason = "The version has received no recent requests.",
                }
            )
            .ToList();
        if (orphans.Count == 0)
            return state;

        return Trim(
            state with
            {
                Alerts =
                [
                    .. state.Alerts.Select(a => orphans.FirstOrDefault(o => o.Id == a.Id) ?? a),
                ],
                Unpublished =
                [
                    .. state.Unpublished,
                    .. orphans.Select(a => new AlertNotice { Raised = false, Alert = a }),
                ],
            },
            options
        );
    }

    private static ModelWatchState Trim(ModelWatchState state, WatchOptions options)
    {
        // Silent alerts come and go with the seasons, and must not displace the others.
        var expired = state
            .Alerts.Where(alert => alert.ClearedAt is not null)
            .GroupBy(DefaultAlerts.IsSilent)
            .SelectMany(group => group.SkipLast(options.ClearedAlerts))
            .ToList();
        return expired.Count == 0
            ? state
            : state with
            {
                Alerts = [.. state.Alerts.Except(expired)],
                ForgottenThrough = expired
                    .Select(alert => alert.Until)
                    .Append(state.ForgottenThrough)
                    .Max(),
            };
    }
}
