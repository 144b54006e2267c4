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
    QualityGauges gauges,
    IOptions<WatchOptions> options,
    TimeProvider time,
    IGrainContext context,
    ILogger<ModelWatchGrain> logger,
    HistoryRecorder? history = null,
    Suppressions? suppressions = null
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

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Unpublished.Count > 0)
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
                ? await outcomes.ReadAsync(
                    Model,
                    quality,
                    route.Model.Aliases,
                    now,
                    cancellationToken
                )
                : [],
            Alerts = [.. _state.Current.Alerts.Where(a => a.ClearedAt is null).Reverse()],
        };
    }

    public Task<IReadOnlyList<AlertSnapshot>> GetAlertsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<AlertSnapshot>>([.. _state.Current.Alerts.Reverse()]);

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
            Problems = [.. profile.Problems, .. current?.Problems ?? stored?.Problems ?? []],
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

    private void EnsureClosingTimer() =>
        _closingTimer ??= this.RegisterGrainTimer(
            CloseAsync,
            new GrainTimerCreationOptions(_options.ReportPeriod, _options.ReportPeriod)
            {
                KeepAlive = true,
            }
        );

    /// <summary>Closes the windows that are due and publishes pending notifications.</summary>
    private async Task CloseAsync(CancellationToken cancellationToken)
    {
        var exists = false;
        try
        {
            var route = await routes.GetAsync(Model, cancellationToken);
            exists = true;
            _hasPendingOutcomes = false;
            if (route.Serving.Policy.Watch is { } watch)
            {
                await CloseAsync(watch, route.Model);
                await RaiseEarlyAsync(watch);
                if (watch.Quality is not null)
                    await EvaluateQualityAsync(watch, route.Model.Aliases, cancellationToken);
            }
            else
                _open.Clear();
            await PublishAsync(cancellationToken);
            await ExportQualityAsync(route, cancellationToken);
        }
        catch (NotFoundException) when (!exists)
        {
            // The model was deleted, so its open windows can never close.
            DeactivateOnIdle();
            return;
        }
        catch (Exception error)
        {
            LogFailed(error, Model);
            return;
        }

        if (
            _open.Values.All(o => o.IsEmpty)
            && _state.Current.Unpublished.Count == 0
            && !_hasPendingOutcomes
            && _exported.Count == 0
        )
        {
            _closingTimer?.Dispose();
            _closingTimer = null;
        }
    }

    private async Task CloseAsync(WatchPolicy watch, ModelSnapshot model)
    {
        var now = time.GetUtcNow();
        var next = _state.Current;
        var done = new List<(OpenWindows Open, long Through)>();
        foreach (var (version, open) in _open)
        {
            var through = open.Profile.WindowOf(now - _options.ClosingGrace) - 1;
            var closed = open.Through(through);
            if (closed.Count == 0)
                continue;
            next = MonitoringWindowClosing.Close(
                next,
                open.Profile,
                watch,
                version,
                closed,
                now,
                _options,
                open.Problems
            );
            done.Add((open, through));
        }

        if (done.Count == 0)
            return;

        await _state.CommitAsync(next);
        foreach (var (open, through) in done)
        {
            // The last window of a deleted model can close after a successor has taken its name.
            if (model.IsServable(open.Profile.Version.Version))
                history?.Add(open.Profile, open.Through(through));
            open.DropThrough(through);
        }
    }

    private async Task RaiseEarlyAsync(WatchPolicy watch)
    {
        var next = _state.Current;
        foreach (var open in _open.Values)
        {
            // Only the next window to close: its closing would clear an alert that a later window had raised.
            if (open.Through(long.MaxValue) is [var window, ..])
                next = MonitoringWindowClosing.RaiseEarly(
                    next,
                    open.Profile,
                    watch,
                    window,
                    time.GetUtcNow(),
                    _options
                );
        }

        if (!ReferenceEquals(next, _state.Current))
            await _state.CommitAsync(next);
    }

    /// <summary>Evaluates the quality alerts for the outcome windows that have closed.</summary>
    private async Task EvaluateQualityAsync(
        WatchPolicy watch,
        IReadOnlyDictionary<string, int> aliases,
        CancellationToken cancellationToken
    )
    {
        var before = _state.Current;
        (var next, _hasPendingOutcomes) = await outcomes.CloseAsync(
            Model,
            before,
            watch,
            aliases,
            time.GetUtcNow(),
            _options,
            cancellationToken
        );
        if (!ReferenceEquals(before, next))
            await _state.CommitAsync(next);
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
        AlertSnapshot[] active =
        [
            .. _state.Current.Alerts.Where(alert => alert.ClearedAt is null).Reverse(),
        ];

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
                    new ActiveAlerts(Model, active.Length, [.. active.Take(MaxListedAlerts)])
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
