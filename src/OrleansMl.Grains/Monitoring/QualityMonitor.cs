using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Monitoring;

/// <summary>Builds quality reports from prediction outcomes, and updates a model's quality alerts when windows close.</summary>
internal sealed class QualityMonitor(QualityReader reader)
{
    public async Task<IReadOnlyList<WatchedQuality>> ReadAsync(
        string model,
        QualityPolicy quality,
        IReadOnlyDictionary<string, int> aliases,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var (windows, evaluators) = await reader.ReadWindowsAsync(
            model,
            QualityClock.Oldest(quality, now),
            quality.WindowSeconds,
            cancellationToken
        );
        return QualityReports.Of(windows, evaluators, aliases);
    }

    /// <summary>Adds each version's quality by the time of its predictions to the result of <see cref="ReadAsync"/>.</summary>
    public async Task<IReadOnlyList<WatchedQuality>> ReadInFullAsync(
        string model,
        ServingPolicy serving,
        QualityPolicy quality,
        IReadOnlyDictionary<string, int> aliases,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var (windows, tasks) = await reader.ReadByPredictionAsync(
            model,
            serving,
            quality,
            now,
            cancellationToken
        );
        return QualityReports.AddPredictions(
            await ReadAsync(model, quality, aliases, now, cancellationToken),
            windows,
            tasks,
            aliases,
            await reader.FindMatureBeforeAsync(model, serving, now, cancellationToken)
        );
    }

    /// <summary>Evaluates the default alerts on all retained windows of predictions.</summary>
    /// <returns>The new state (the same instance if unchanged), the number of windows, and whether one with outcomes is so recent that time alone can change its verdict.</returns>
    public async Task<(ModelWatchState State, int Windows, bool HasOpen)> DiagnoseAsync(
        ModelSnapshot model,
        ModelWatchState state,
        ServingPolicy serving,
        DateTimeOffset closedThrough,
        DateTimeOffset now,
        WatchOptions options,
        CancellationToken cancellationToken
    )
    {
        var quality = serving.Watch!.Quality!;
        var retraining = QualityPolicies.RetrainingOf(serving);
        var (windows, tasks) = retraining is null
            ? await reader.ReadByPredictionAsync(
                model.Name,
                serving,
                quality,
                now,
                cancellationToken
            )
            : await reader.ReadAsOneVersionAsync(
                VersionReferences.Resolve(model, ""),
                serving,
                quality,
                now,
                cancellationToken
            );
        var matureBefore = await reader.FindMatureBeforeAsync(
            model.Name,
            serving,
            now,
            cancellationToken
        );
        var changes = new DefaultQualityAlerts(state.Alerts, state.ForgottenThrough, now)
        {
            Retraining = retraining,
            MatureBefore = matureBefore,
        }.Evaluate(tasks, windows, closedThrough, QualityPolicies.FeedbackPeriodOf(serving));

        // A user's rule cannot know that one class has arrived alone.
        var caveats = ActiveAlerts(state)
            .Select(alert =>
                alert with
                {
                    Message = QualityText.FindCaveat(
                        windows.Where(window => window.Version == alert.Version)
                    ),
                }
            );
        changes = changes with { Standing = [.. changes.Standing, .. caveats] };
        var isSame =
            changes is { Raised.Count: 0, Cleared.Count: 0 }
            && changes.Standing.All(state.Alerts.Contains);
        return (
            isSame
                ? state
                : MonitoringWindowClosing.Apply(
                    state,
                    changes,
                    [.. changes.Standing, .. changes.Cleared],
                    options
                ),
            windows.Count,
            windows.Exists(window =>
                window.Tally.Rows > 0
                && window.Begin + (QualityClock.OneClassWindows * (long)window.Seconds)
                    > closedThrough.ToUnixTimeSeconds()
            )
        );
    }

    /// <summary>Evaluates the windows that have closed since the last evaluation.</summary>
    /// <returns>The new state (the same instance if unchanged), and whether outcomes may need evaluating later.</returns>
    public async Task<(ModelWatchState State, bool HasMore)> CloseAsync(
        string model,
        ModelWatchState state,
        WatchPolicy policy,
        IReadOnlyDictionary<string, int> aliases,
        DateTimeOffset now,
        WatchOptions options,
        CancellationToken cancellationToken
    )
    {
        var quality = policy.Quality!;
        var longest = policy
            .Alerts.Where(rule => QualityMeasures.IsQuality(rule.Measure))
            .Select(rule => rule.Windows)
            .DefaultIfEmpty(0)
            .Max();
        var active = ActiveAlerts(state);
        if (longest == 0 && active.Count == 0)
            return (state, false);

        var last = QualityClock.Begin(quality, now) - quality.WindowSeconds;
        var first = Math.Max(
            state.QualityThrough < 0 ? last : state.QualityThrough + quality.WindowSeconds,
            last - ((quality.KeptWindows - 1L) * quality.WindowSeconds)
        );

        // This runs every few seconds for each monitored model, so it must not query before another window has closed.
        if (first > last)
            return (state, true);

        var (windows, evaluators) = await reader.ReadWindowsAsync(
            model,
            first - (longest * (long)quality.WindowSeconds),
            quality.WindowSeconds,
            cancellationToken
        );

        // Align to a multiple of the window length, which may have changed since the last evaluation.
        first += (quality.WindowSeconds - (first % quality.WindowSeconds)) % quality.WindowSeconds;
        for (var closed = first; closed <= last; closed += quality.WindowSeconds)
        {
            var evaluated = ActiveAlerts(state);
            var changes = QualityAlerts.AfterWindow(
                model,
                policy,
                windows,
                evaluators,
                closed,
                aliases,
                evaluated,
                state.QualityStreaks,
                now
            );
            state = MonitoringWindowClosing.Apply(
                state with
                {
                    QualityThrough = closed,
                    QualityStreaks = changes.Streaks,
                },
                changes,
                evaluated,
                options
            );
        }

        return (state, windows.Count > 0);
    }

    private static IReadOnlyList<AlertSnapshot> ActiveAlerts(ModelWatchState state) =>
        [
            .. state.Alerts.Where(alert =>
                alert is { Kind: null, ClearedAt: null } && QualityMeasures.IsQuality(alert.Measure)
            ),
        ];
}
