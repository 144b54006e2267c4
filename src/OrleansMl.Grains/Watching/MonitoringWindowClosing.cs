using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Watching;
using OrleansMl.Core.Watching.Quality;
using OrleansMl.Services.Watching;

namespace OrleansMl.Grains.Watching;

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
        var stored =
            state.Versions.FirstOrDefault(v => v.Version == version && v.Profile == profile.Key)
            ?? new VersionWatchState
            {
                Version = version,
                Profile = profile.Key,
                Since = profile.BeginOf(closed[0].Window),
            };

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
        return ClearOrphanedAlerts(state with { Versions = versions }, now, options);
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

    /// <summary>Clears the alerts of versions that are no longer tracked, since nothing else would clear them.</summary>
    private static ModelWatchState ClearOrphanedAlerts(
        ModelWatchState state,
        DateTimeOffset now,
        WatchOptions options
    )
    {
        var known = state.Versions.Select(v => v.Version).ToHashSet();
        var orphans = state
            .Alerts.Where(a =>
                a.ClearedAt is null
                && !known.Contains(a.Version)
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
