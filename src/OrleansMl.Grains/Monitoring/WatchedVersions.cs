using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Grains.Monitoring;

/// <summary>Builds a version's report from its closed and open windows.</summary>
internal static class WatchedVersions
{
    public static WatchedVersion? Describe(
        ModelWatchState state,
        OpenWindows? open,
        VersionProfile profile,
        WatchPolicy watch,
        IReadOnlyDictionary<string, int> aliases
    )
    {
        var number = profile.Version.Version;
        var stored = state.Versions.FirstOrDefault(each =>
            each.Version == number && each.Profile == profile.Key
        );
        var current = open?.Profile.Key == profile.Key ? open : null;
        IReadOnlyList<WindowCounts> running = current?.Through(long.MaxValue) ?? [];
        IReadOnlyList<WindowCounts> windows = [.. stored?.Closed ?? [], .. running];
        var counts = running.Prepend(stored?.Total).OfType<WindowCounts>();
        if (WatchCounts.Sum(counts) is not { } total)
            return null;

        WindowReport Report(WindowCounts counts, DateTimeOffset from, bool histograms) =>
            WatchMeasures.Report(
                profile,
                counts,
                from,
                profile.BeginOf(counts.Window + 1),
                watch.Outliers is not null,
                histograms
            );

        return new WatchedVersion
        {
            Version = number,
            Aliases =
            [
                .. aliases
                    .Where(a => a.Value == number)
                    .Select(a => a.Key)
                    .Order(StringComparer.Ordinal),
            ],
            Reference = profile.Reference,
            Problems =
            [
                .. profile.Problems,
                .. current?.Problems ?? stored?.Problems ?? [],
                .. new[] { current?.Unreadable }.OfType<string>(),
            ],
            Changes = ListChanges(state, number, stored) is { Count: > 0 } changes ? changes : null,
            Total = Report(total, stored?.Since ?? profile.BeginOf(windows[0].Window), true),
            Windows =
            [
                .. windows.Reverse().Select(w => Report(w, profile.BeginOf(w.Window), false)),
            ],
            Outliers = open?.Outliers(watch.Outliers?.Examples ?? 0) ?? [],
            OutOfDistribution = watch.OutOfDistribution is { } distant
                ? current?.OutOfDistribution(distant.Examples) ?? []
                : null,
        };
    }

    private static List<string> ListChanges(
        ModelWatchState state,
        int version,
        VersionWatchState? stored
    )
    {
        var active = state
            .Alerts.Where(alert => alert.Version == version && alert.ClearedAt is null)
            .ToList();
        var broken = active.SelectMany(alert => alert.Inputs ?? []).ToHashSet();
        var drift = AlertText.Summarize(
            active.Where(alert => DefaultAlerts.IsSilent(alert) && !broken.Contains(alert.Feature!))
        );
        return [.. (stored?.Inputs?.Harmless ?? []).Append(drift).Where(text => text.Length > 0)];
    }
}
