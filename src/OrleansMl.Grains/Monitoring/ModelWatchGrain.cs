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
/// Monitors a model by aggregating the silos' request counts into time windows. Silos resend open windows in full until
/// they are closed, and a checkpoint keeps those of silos that stop. A closed window is written once, together with its alert changes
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
    Suppressions? suppressions = null
) : Grain, IModelWatchGrain
{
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
        await RestoreAsync(cancellationToken);
        return await TakeAsync(report, cancellationToken);
    }

    private async Task<WatchReceipt> TakeAsync(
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

        await RestoreAsync(cancellationToken);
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
            if (
                WatchedVersions.Describe(
                    _state.Current,
                    _open.GetValueOrDefault(number),
                    profile,
                    watch,
                    route.Model.Aliases
                ) is
                { } version
            )
                versions.Add(
                    erased is null ? version : JsonEraser.RedactRecord(erased.Everywhere, version)
                );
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

    public async Task SetRetrainingAlertsAsync(
        IReadOnlyList<AlertSnapshot> alerts,
        CancellationToken cancellationToken
    )
    {
        await CommitAsync(inputs.Replace(_state.Current, AlertKinds.Retraining, alerts));
        EnsureClosingTimer();
        await PublishAsync(cancellationToken);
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

    private CatalogChange Row() => ActiveAlertRows.Of(Model, Alerts);

    [LoggerMessage(
        LogLevel.Warning,
        "Monitoring windows of model {Model} could not be closed; will retry."
    )]
    private partial void LogFailed(Exception error, string model);
}
