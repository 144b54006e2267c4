using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.History;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Monitoring;

/// <summary>
/// Monitors a model by aggregating the silos' request counts into time windows. Open windows are held in memory, and
/// silos resend them in full until they are durable. A closed window is written once, together with its alert changes
/// and their pending notifications.
/// </summary>
[GrainType("model-watch")]
internal sealed partial class ModelWatchGrain(
    [PersistentState("model-watch", GrainStorageNames.Default)]
        IPersistentState<ModelWatchState> storage,
    ICatalog catalog,
    AlertNotices publisher,
    IFlowNotifier board,
    ModelRoutes routes,
    WatchProfiles profiles,
    QualityMonitor outcomes,
    InputMonitor inputs,
    QualityGauges gauges,
    IOptions<WatchOptions> options,
    TimeProvider time,
    IGrainContext context,
    ILogger<ModelWatchGrain> logger,
    HistoryRecorder? history = null,
    Suppressions? suppressions = null,
    IClusterUpgrade? upgrade = null
) : Grain, IModelWatchGrain
{
    // Keeps the catalog row small.
    private const int MaxListedAlerts = 5;

    private readonly DurableState<ModelWatchState> _state = new(storage, context, logger);
    private readonly CatalogPublisher _catalog = new(context, catalog, logger);
    private readonly WatchOptions _options = options.Value;
    private readonly Dictionary<int, OpenWindows> _open = [];
    private IGrainTimer? _closingTimer;

    // True while stored outcomes may still affect the evaluation of a later window.
    private bool _hasPendingOutcomes;

    private string Model => this.GetPrimaryKeyString();

    /// <summary>The alerts that users see, newest first.</summary>
    private IEnumerable<AlertSnapshot> Alerts =>
        _state.Current.Alerts.Where(alert => !DefaultAlerts.IsSilent(alert)).Reverse();

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        // Outcomes may have arrived just before a crash.
        if (_state.Exists)
            EnsureClosingTimer();
        return _state.Current.Alerts.Count > 0 ? _catalog.PublishAsync(Row) : Task.CompletedTask;
    }

    public async Task<WatchReceipt> ReportAsync(
        WatchReport report,
        CancellationToken cancellationToken
    )
    {
        if (await ProfileAsync(report, cancellationToken) is not { } profile)
            return new WatchReceipt { DurableThrough = long.MaxValue, Taken = false };
        if (report.Windows.FirstOrDefault(w => !WatchCounts.Fit(w, profile)) is { } mismatched)
            throw new InvalidInputException(
                $"The monitoring statistics reported for {profile.Version} have the wrong features or histogram bins in time window {mismatched.Window}. They must match the monitoring profile {profile.Key}."
            );

        if (!_open.TryGetValue(report.Version, out var open) || open.Profile.Key != profile.Key)
        {
            open = new OpenWindows(profile);
            _open[report.Version] = open;
        }
        var closed = Find(report.Version, profile.Key)?.ClosedThrough ?? -1;
        open.Take(report, closed);

        EnsureClosingTimer();
        return new WatchReceipt { DurableThrough = closed, Taken = true };
    }

    public Task OutcomesAsync(CancellationToken cancellationToken)
    {
        _exportedIn = null;
        _hasUndiagnosedOutcomes = true;
        EnsureClosingTimer();
        return Task.CompletedTask;
    }

    public async Task<WatchSnapshot> GetAsync(CancellationToken cancellationToken)
    {
        var route = await routes.GetAsync(Model, cancellationToken);
        if (route.Serving.Policy.Watch is not { } watch)
            throw new NotFoundException(
                $"Model '{Model}' is not monitored: its serving policy has no 'watch' section."
            );

        var erased = suppressions is null
            ? null
            : await suppressions.FindCachedAsync(Model, cancellationToken);
        var versions = new List<WatchedVersion>();
        var numbers = _state.Current.Versions.Select(v => v.Version).Union(_open.Keys);
        foreach (var number in numbers.Where(route.Model.IsServable).OrderDescending())
        {
            var profile = await profiles.GetAsync(
                new ModelVersionId(Model, number),
                route.Serving,
                cancellationToken
            );
            if (Describe(profile, watch, route.Model.Aliases) is { } version)
                versions.Add(erased is null ? version : JsonEraser.RedactRecord(erased, version));
        }

        var now = time.GetUtcNow();
        return new WatchSnapshot
        {
            Model = Model,
            Versions = versions,
            Quality = QualityPolicies.Of(route.Serving.Policy) is { } quality
                ? await outcomes.ReadInFullAsync(
                    Model,
                    route.Serving.Policy,
                    quality,
                    route.Model.Aliases,
                    now,
                    cancellationToken
                )
                : [],
            Alerts = [.. Alerts.Where(a => a.ClearedAt is null)],
        };
    }

    public Task<IReadOnlyList<AlertSnapshot>> GetAlertsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<AlertSnapshot>>([.. Alerts]);

    public Task<IReadOnlyList<AlertSnapshot>> GetTriggersAsync(
        CancellationToken cancellationToken
    ) => Task.FromResult(_state.Current.Alerts);

    private WatchedVersion? Describe(
        VersionProfile profile,
        WatchPolicy watch,
        IReadOnlyDictionary<string, int> aliases
    )
    {
        var number = profile.Version.Version;
        var stored = Find(number, profile.Key);
        var open = _open.GetValueOrDefault(number);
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
            Changes = ListChanges(number, stored) is { Count: > 0 } changes ? changes : null,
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

    private List<string> ListChanges(int version, VersionWatchState? stored)
    {
        var active = _state
            .Current.Alerts.Where(alert => alert.Version == version && alert.ClearedAt is null)
            .ToList();
        var broken = active.SelectMany(alert => alert.Inputs ?? []).ToHashSet();
        var drift = AlertText.Summarize(
            active.Where(alert => DefaultAlerts.IsSilent(alert) && !broken.Contains(alert.Feature!))
        );
        return [.. (stored?.Inputs?.Harmless ?? []).Append(drift).Where(text => text.Length > 0)];
    }

    private VersionWatchState? Find(int version, string profile) =>
        _state.Current.Versions.FirstOrDefault(v => v.Version == version && v.Profile == profile);

    /// <summary>Returns the report's profile, or null if the report does not match the current monitoring policy.</summary>
    private async Task<VersionProfile?> ProfileAsync(
        WatchReport report,
        CancellationToken cancellationToken
    )
    {
        for (var isFresh = false; ; isFresh = true)
        {
            var route = await routes.GetAsync(Model, cancellationToken);
            if (route.Serving.Policy.Watch is not null)
            {
                var profile = await profiles.GetAsync(
                    new ModelVersionId(Model, report.Version),
                    route.Serving,
                    cancellationToken
                );
                if (profile.Key == report.Profile)
                    return profile;
            }
            if (isFresh)
                return null;
            // The reporting silo may have a newer policy than the one cached here.
            routes.Invalidate(Model);
        }
    }

    private async Task PublishAsync(CancellationToken cancellationToken)
    {
        var notices = _state.Current.Unpublished;
        if (notices.Count == 0)
            return;

        await _catalog.PublishAsync(Row);
        if (!await publisher.TryPublishAsync(Model, notices, cancellationToken))
            return;

        if (notices.Any(notice => notice.Raised))
            await board.NotifyAsync(Notices.Alert(Model), cancellationToken);

        var now = _state.Current;
        await _state.CommitAsync(now with { Unpublished = [.. now.Unpublished.Except(notices)] });
    }

    private CatalogChange Row()
    {
        AlertSnapshot[] active = [.. Alerts.Where(alert => alert.ClearedAt is null)];

        return new CatalogChange(
            CatalogKinds.ActiveAlerts,
            Model,
            active.Length == 0
                ? null
                : CatalogPublisher.Row(
                    CatalogKinds.ActiveAlerts,
                    Model,
                    "",
                    active[0].RaisedAt,
                    new ActiveAlerts(
                        Model,
                        active.Length,
                        [.. active.OrderByDescending(AlertText.RankOf).Take(MaxListedAlerts)]
                    )
                    {
                        Summary = AlertText.Summarize(active),
                    }
                )
        );
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Monitoring windows of model {Model} could not be closed; will retry."
    )]
    private partial void LogFailed(Exception error, string model);
}
