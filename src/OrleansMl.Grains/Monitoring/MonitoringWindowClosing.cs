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
                Closed = [.. stored.Closed.Append(window).TakeLast(policy.KeptWindows)],
                ClosedThrough = window.Window,
            };
            List<AlertSnapshot> active =
            [
                .. state.Alerts.Where(a =>
                    a.Version == version
                    && a.ClearedAt is null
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

        VersionWatchState[] versions =
        [
            .. state
                .Versions.Where(v => v.Version != version)
                .Append(stored with { Problems = problems })
                .OrderBy(v => v.Closed.Count == 0 ? 0 : v.Closed[^1].Window)
                .TakeLast(options.VersionsPerModel),
        ];
        var idleSince = now.AddSeconds(-(double)policy.KeptWindows * profile.WindowSeconds);
        var recent = versions
            .Where(v => v.Version == version || v.ClosedThrough >= profile.WindowOf(idleSince))
            .Select(v => v.Version)
            .ToHashSet();

        // A default alert must not mark the model forever once a newer version has taken over its traffic.
        return ClearOrphanedAlerts(
            state with
            {
                Versions = versions,
            },
            alert =>
                DefaultAlerts.Includes(alert)
                && alert.RaisedAt < idleSince
                && !recent.Contains(alert.Version),
            now,
            options
        );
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
        var raised = AlertEvaluation.RaiseEarly(
            policy,
            profile,
            [.. stored.Closed, open],
            [.. state.Alerts.Where(a => a.Version == stored.Version && a.ClearedAt is null)],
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
                    .. changes.Cleared.Select(a => new AlertNotice { Raised = false, Alert = a }),
                ],
            },
            options
        );
    }

    private static VersionWatchState FindOrBegin(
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
        var cleared = state.Alerts.Count(a => a.ClearedAt is not null) - options.ClearedAlerts;
        if (cleared <= 0)
            return state;

        var expired = state
            .Alerts.Where(a => a.ClearedAt is not null)
            .Take(cleared)
            .Select(a => a.Id)
            .ToHashSet();
        return state with { Alerts = [.. state.Alerts.Where(a => !expired.Contains(a.Id))] };
    }
}
